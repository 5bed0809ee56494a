// A server's self-signed certificate, for tests that must run without the `openssl` program.

import { generateKeyPairSync, sign, X509Certificate } from "node:crypto";

/** Encodes one ASN.1 value. @type {(tag: number, ...parts: (Buffer | string)[]) => Buffer} */
function der(tag, ...parts) {
  const content = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const size = content.length;
  const length = size < 128 ? [size] : size < 256 ? [0x81, size] : [0x82, size >> 8, size & 0xff];
  return Buffer.concat([Buffer.from([tag, ...length]), content]);
}

const sequence = (...parts) => der(0x30, ...parts);
const integer = (byte) => der(0x02, Buffer.of(byte));
const oid = (hex) => der(0x06, Buffer.from(hex, "hex"));

const ECDSA_WITH_SHA256 = sequence(oid("2a8648ce3d040302"));
const COMMON_NAME = oid("550403");
const SUBJECT_ALT_NAME = oid("551d11");

/**
 * Returns the certificate (RFC 5280) and its key in PEM.
 * @param {string[]} hosts DNS names
 * @returns {{cert: string, key: string}}
 */
export function serverCertificate(hosts) {
  const { publicKey, privateKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  const name = sequence(der(0x31, sequence(COMMON_NAME, der(0x0c, hosts[0]))));
  const validity = sequence(der(0x17, "200101000000Z"), der(0x18, "99991231235959Z"));
  const altNames = sequence(SUBJECT_ALT_NAME, der(0x04, sequence(...hosts.map((host) => der(0x82, host)))));
  const [version3, serial] = [der(0xa0, integer(2)), integer(1)];
  const key = publicKey.export({ type: "spki", format: "der" });
  const extensions = der(0xa3, sequence(altNames));
  const signed = sequence(version3, serial, ECDSA_WITH_SHA256, name, validity, name, key, extensions);
  const signature = der(0x03, Buffer.of(0), sign("sha256", signed, privateKey));
  return {
    cert: String(new X509Certificate(sequence(signed, ECDSA_WITH_SHA256, signature))),
    key: privateKey.export({ type: "pkcs8", format: "pem" }),
  };
}
