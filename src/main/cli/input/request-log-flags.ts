/** Flags of every command that sends load. */
export const REQUEST_LOG_FLAGS: { flags: string; text: string }[] = [
  { flags: '--request-log <file>', text: 'write a line for each request: .csv or .jsonl, also with .gz' },
  { flags: '--request-log-failed', text: 'log only the requests that failed' },
  { flags: '--request-log-format <format>', text: 'csv, jsonl, k6-json or k6-csv (default: by the extension)' },
  { flags: '--request-log-limit <size>', text: 'largest size of the log, before compression (default: 1GB)' },
]
