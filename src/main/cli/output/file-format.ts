import type { ExportFormat } from '../../../shared/contract/contract.ts'

const FORMAT_OF_EXTENSION = new Map<string, ExportFormat>([
  ['html', 'html'],
  ['htm', 'html'],
  ['md', 'md'],
  ['xml', 'junit'],
  ['csv', 'csv'],
  ['json', 'json'],
  ['hgrm', 'hgrm'],
])

/** In lower case and without the dot; empty if the file has none. */
export function extensionOf(path: string): string {
  return /\.(\w+)$/.exec(path)?.[1]?.toLowerCase() ?? ''
}

/** The format that the name of a result file stands for; undefined for an unknown extension. */
export function formatOfFile(path: string): ExportFormat | undefined {
  return FORMAT_OF_EXTENSION.get(extensionOf(path))
}
