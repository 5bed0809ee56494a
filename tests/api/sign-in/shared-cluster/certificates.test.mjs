// Which server certificates the clients for LDAP and OpenID Connect accept.

import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:https";
import { test } from "node:test";

import { issueCertificate, selfSignedCertificate } from "../../../support/servers/authority.mjs";
import { diagnose } from "../providers.mjs";
import { team } from "./team.mjs";

const [selfSigned, other] = [await selfSignedCertificate(), await selfSignedCertificate()];
const issued = await issueCertificate();

/** `pasted` defaults to the served certificate. @type {Record<string, {served: any, pasted?: string, error?: RegExp}>} */
const CASES = {
  "accepts a pasted self-signed certificate": { served: selfSigned },
  "accepts one of several pasted certificates": { served: selfSigned, pasted: other.cert + selfSigned.cert },
  "accepts a pasted server certificate without its CA": { served: issued },
  "rejects a self-signed certificate by default": { served: selfSigned, pasted: "", error: /paste exactly/ },
  "rejects another certificate with the same names": {
    served: other,
    pasted: selfSigned.cert,
    error: /paste exactly/,
  },
  "rejects an unknown CA": { served: issued, pasted: selfSigned.cert, error: /UnknownIssuer/ },
  "rejects a pasted certificate that has expired": {
    served: await selfSignedCertificate({ expired: true }),
    error: /expired/,
  },
  "rejects a pasted certificate for another host": {
    served: await selfSignedCertificate({ names: "DNS:ldap.example.org" }),
    error: /not valid for name/,
  },
  "says to replace a certificate without a subjectAltName": {
    served: await selfSignedCertificate({ names: "" }),
    error: /no subjectAltName: issue a new certificate/,
  },
};

for (const [name, { served, pasted = served.cert, error }] of Object.entries(CASES)) {
  test(name, async (t) => {
    const server = createServer(served, (_, response) =>
      response.writeHead(404, { connection: "close" }).end(),
    );
    await once(server.listen(0, "127.0.0.1"), "listening");
    t.after(() => server.close());
    const host = `127.0.0.1:${server.address().port}`;
    const common = {
      name: "SSO",
      enabled: true,
      creates_accounts: true,
      default_role: "member",
      secret: "hunter2",
    };
    // The server speaks neither protocol, so a client that trusts it gets only as far as the first answer.
    for (const [step, ifTrusted, kind] of [
      ["discovery", "bad_answer", { openid: { issuer: `https://${host}`, client_id: "chat" } }],
      [
        "connection",
        "ok",
        {
          directory: {
            url: `ldaps://${host}`,
            bind_dn: "cn=chat",
            base_dn: "dc=example",
            compare_minutes: 0,
          },
        },
      ],
    ]) {
      const { steps, details } = await diagnose(team, { ...common, ...kind, certificate: pasted });
      assert.equal(steps[step], error ? "certificate" : ifTrusted, `${step}: ${details[step]}`);
      if (error) assert.match(details[step], error);
    }
  });
}
