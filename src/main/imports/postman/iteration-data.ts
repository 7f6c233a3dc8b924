import { AppError } from '../../../shared/errors.ts'
import { MAX_OF_DATA_FILE, rowsFormatOf, type FileBeside } from '../../../shared/imports/data-files.ts'
import { msg } from '../../../shared/messages/en/imports.ts'
import { readDataText } from '../../../shared/task/data/data-text.ts'
import { isSecretVariable } from '../../../shared/task/secret-names.ts'
import { dataName, type DataSets } from '../common/data-sets.ts'
import type { PostmanVariables } from './variables.ts'

/**
 * Makes the columns of a data file available as variables, as the collection runner of Postman does. Each iteration gets
 * the next row. Returns the data of the task. Throws AppError `bad-input` if the file cannot be read.
 */
export function declareData(file: FileBeside | undefined, variables: PostmanVariables): { data?: DataSets } {
  if (file === undefined) return {}
  const format = rowsFormatOf(file.name)
  // Only the beginning of a large file is available, so drop the last line, which may be incomplete.
  const text = file.text.length < MAX_OF_DATA_FILE ? file.text : file.text.slice(0, file.text.lastIndexOf('\n'))
  const read = readDataText(format, text, file.name)
  if (!read.ok)
    throw new AppError('bad-input', msg('postman.dataInvalid', { name: file.name }), { problems: read.problems })
  const name = dataName(file.name, {})
  variables.declareColumns(name, read.columns)
  const secret = read.columns.filter((column) => isSecretVariable(column))
  return { data: { [name]: { [format]: file.name, ...(secret.length === 0 ? {} : { secret }) } } }
}
