"""An assistant on the official SDK for Python, for mcp.test.mjs: it lists the tools, sends and searches.

Arguments: the address, the SDK's `mode`, and a word. MCP_TOKEN has the token. It prints what it got as JSON.
"""

import asyncio
import json
import os
import sys

import httpx2
from mcp import Client
from mcp.client.streamable_http import streamable_http_client


async def main(url, mode, word):
    headers = {"Authorization": f"Bearer {os.environ['MCP_TOKEN']}"}
    async with (
        httpx2.AsyncClient(headers=headers, timeout=30, trust_env=False) as http,
        Client(streamable_http_client(url, http_client=http), mode=mode) as client,
    ):
        listed = await client.list_tools()
        sent = await client.call_tool("send", {"room": "#general", "body": f"a {word} from Python"})
        found = await client.call_tool("search", {"q": word})
        refused = await client.call_tool("history", {"room": "#nowhere"})
        seen = {
            "version": client.protocol_version,
            "server": client.server_info.name,
            "instructions": client.instructions,
            "tools": [tool.name for tool in listed.tools],
            "sent": sent.structured_content,
            "found": found.structured_content,
            "refused": refused.is_error,
        }
    print(json.dumps(seen))


asyncio.run(main(*sys.argv[1:]))
