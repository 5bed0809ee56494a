// Where a bot's button or picture leads. Tests: test/features/blocks/destination.test.ts

import { safeAddress } from "../../core/markdown/address.ts";

export interface Destination {
  address: string;
  /** Shown beside the label, which the bot has chosen freely. Look-alike letters appear as Punycode. */
  host: string;
}

/** Undefined for an address that must not be a link. */
export function destinationOf(url: string | undefined): Destination | undefined {
  const address = url === undefined ? undefined : safeAddress(url);
  if (address === undefined || !address.startsWith("http")) return undefined;
  return { address, host: new URL(address).host };
}
