// Whether the chat sends mails and allows passwords, on which invitations and links for a password depend.

import { useEffect } from "preact/hooks";

import type { SignInMethods } from "../../generated/api.ts";
import { loadMethods, methods } from "./state.ts";

/** Undefined until the gateway has answered. */
export function useSignInMethods(): SignInMethods | undefined {
  useEffect(() => void loadMethods(), []);
  return methods.value;
}
