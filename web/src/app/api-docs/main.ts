// A page to try the HTTP API: Swagger UI with the description that the gateway serves. It is at
// /api/v1/docs, apart from the chat.

import SwaggerUI from "swagger-ui-dist/swagger-ui-es-bundle.js";
import "swagger-ui-dist/swagger-ui.css";

import "./style.css";
import { browserRandomBytes, makeCid } from "../../core/outbox/cid.ts";
import { describe, type Description, partsOf } from "./description.ts";
import { renewCid } from "./renew-cid.ts";

const dark = matchMedia("(prefers-color-scheme: dark)");
const follow = () => document.documentElement.classList.toggle("dark-mode", dark.matches);
dark.addEventListener("change", follow);
follow();

const renewed = renewCid(() => makeCid(Date.now(), browserRandomBytes));
const answer = await fetch("openapi.json");
SwaggerUI({
  dom_id: "#api",
  spec: describe((await answer.json()) as Description, new URL(".", location.href)),
  // It would send the description to another host.
  validatorUrl: null,
  deepLinking: true,
  displayRequestDuration: true,
  defaultModelsExpandDepth: -1,
  tryItOutEnabled: true,
  requestInterceptor: (request) => ({ ...request, body: renewed(request.body) }),
  plugins: [
    {
      wrapComponents: {
        // The original one writes HTML, which the content security policy forbids.
        Markdown: (_, { React }) => ({ source = "" }) =>
          React.createElement(
            "span",
            { className: "markdown" },
            ...partsOf(source).map(({ code, text }) =>
              code ? React.createElement("code", null, text) : text,
            ),
          ),
      },
    },
  ],
});
