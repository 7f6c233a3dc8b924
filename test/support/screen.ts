import xterm from '@xterm/headless'

/** What a terminal shows after this output, including the lines that have scrolled away. */
export async function screenAfter(output: string, { columns = 80, rows = 40 } = {}): Promise<string> {
  const terminal = new xterm.Terminal({ cols: columns, rows, convertEol: true, allowProposedApi: true })
  await new Promise<void>((resolve) => terminal.write(output, resolve))
  const { active } = terminal.buffer
  const lines = Array.from({ length: active.length }, (_, row) => active.getLine(row)!.translateToString(true))
  terminal.dispose()
  return lines.join('\n').trimEnd()
}
