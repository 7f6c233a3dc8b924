# Clients of an MCP server over streamable HTTP. Each opens a session, calls a tool again and again, and ends its session.
# A JSON-RPC error or a result with isError fails its step. Answers can be JSON or events.
schema: stampede.task/1
name: mcp
load: { users: 10, ramp: 5s, duration: 20s }
headers:
  accept: application/json, text/event-stream
  content-type: application/json
  # These are sent as soon as initialize has given their values.
  mcp-session-id: '{{step.session}}'
  mcp-protocol-version: '{{step.version}}'
# A server that has ended a session answers with 404.
relogin: { status: 404 }
steps:
  - name: initialize
    once: user
    request:
      url: http://127.0.0.1:7411/mcp
      body: '{"jsonrpc":"2.0","id":"start","method":"initialize","params":{"protocolVersion":"2025-11-25","capabilities":{},"clientInfo":{"name":"stampede","version":"1"}}}'
      stream: sse
    extract: { session: header mcp-session-id or "", version: $.result.protocolVersion }
  - name: initialized
    once: user
    request:
      url: http://127.0.0.1:7411/mcp
      body: '{"jsonrpc":"2.0","method":"notifications/initialized"}'
  - name: list tools
    once: user
    request:
      url: http://127.0.0.1:7411/mcp
      body: '{"jsonrpc":"2.0","id":"list","method":"tools/list"}'
      stream: sse
    checks: ['$.result.tools[?@.name == "add"] exists']
  - name: call add
    request:
      url: http://127.0.0.1:7411/mcp
      body: '{"jsonrpc":"2.0","id":{{seq}},"method":"tools/call","params":{"name":"add","arguments":{"a":{{int 1 9}},"b":2}}}'
      stream: sse
    checks: ['$.result.content[0].text exists']
    thinkTime: 1s-3s
  - name: end session
    once: leave
    request: { method: DELETE, url: http://127.0.0.1:7411/mcp }
    checks: ['status in 200,202,204,405']
thresholds: ['call add: p95 < 500ms', 'errors < 1%']
