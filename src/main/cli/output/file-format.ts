import type { ExportFormat } from '../../../shared/contract/contract.ts'
import { extensionOf } from '../../../shared/task/request/file-type.ts'

const FORMAT_OF_EXTENSION = new Map<string, ExportFormat>([
  ['html', 'html'],
  ['htm', 'html'],
  ['md', 'md'],
  ['xml', 'junit'],
  ['csv', 'csv'],
  ['json', 'json'],
  ['hgrm', 'hgrm'],
  ['stampede', 'stampede'],
])

/** Returns the format of a result file from its extension; undefined if the extension is unknown. */
export function formatOfFile(path: string): ExportFormat | undefined {
  return FORMAT_OF_EXTENSION.get(extensionOf(path))
}
