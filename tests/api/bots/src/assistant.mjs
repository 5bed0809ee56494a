// An assistant on the official MCP SDK for JavaScript.

import assert from "node:assert/strict";

import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";

export class Assistant {
  static async connect(team, token, url = `${team.cluster.url}/mcp`) {
    const client = new Client({ name: "test", version: "1.0.0" });
    team.onStop(() => client.close());
    const requestInit = { headers: { authorization: `Bearer ${token}` } };
    await client.connect(new StreamableHTTPClientTransport(new URL(url), { requestInit }));
    // The SDK checks results only against schemas that it has listed.
    const { tools } = await client.listTools();
    return Object.assign(new Assistant(client), { tools });
  }

  constructor(client) {
    this.client = client;
  }

  /** The result of a tool, which the SDK has checked against its schema. */
  async call(name, input = {}) {
    const result = await this.client.callTool({ name, arguments: input });
    assert.ok(!result.isError, `${name}: ${result.content[0].text}`);
    assert.deepEqual(JSON.parse(result.content[0].text), result.structuredContent);
    return result.structuredContent;
  }

  /** The error of a tool, as the model reads it. */
  async refusal(name, input) {
    const result = await this.client.callTool({ name, arguments: input });
    assert.equal(result.isError, true, `${name} ${JSON.stringify(input)}: ${result.content[0].text}`);
    return result.content[0].text;
  }
}
