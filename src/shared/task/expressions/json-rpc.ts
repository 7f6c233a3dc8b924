/** How a response of JSON-RPC reports a failure: by its `error`, or for a tool of MCP by `result.isError`. */
export const RPC_ERRORS = ['error', 'isError'] as const

export type RpcError = (typeof RPC_ERRORS)[number]
