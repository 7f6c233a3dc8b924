import { basename } from 'node:path'
import { z } from 'zod'
import { replaceFile } from '../system/replace-file.ts'
import type { Dialogs } from './dialogs.ts'
import type { Words } from './words.ts'

const fileSchema = z.object({ name: z.string().min(1).max(255), content: z.instanceof(ArrayBuffer) })

/**
 * Saves a file of the page, such as a report, where the user chooses. If that fails, it says why and offers to choose
 * another place. Resolves with the path, or with null if the user gives up.
 */
export async function saveFile(sent: unknown, dialogs: Dialogs, text: Words): Promise<string | null> {
  const { name, content } = fileSchema.parse(sent)
  for (;;) {
    const path = await dialogs.choosePath(basename(name))
    if (path === null) return null
    try {
      replaceFile(path, new Uint8Array(content))
      return path
    } catch (error) {
      const detail = reasonOf(error as NodeJS.ErrnoException, text)
      const answer = await dialogs.ask({ message: text.notSaved(path), detail, buttons: { again: text.saveElsewhere } })
      if (answer === null) return null
    }
  }
}

function reasonOf({ code = '', message }: NodeJS.ErrnoException, text: Words): string {
  if (['EACCES', 'EPERM', 'EROFS'].includes(code)) return text.noPermission
  return ['ENOSPC', 'EDQUOT'].includes(code) ? text.diskFull : message
}
