import { AppError } from '../../shared/errors.ts'
import { msg } from '../../shared/messages/en/imports.ts'
import type { Recordings } from '../api/parts.ts'
import type { RecordedBrowser } from '../record/record-site.ts'
import { IMPORT_LIMITS } from '../../shared/input-limits.ts'
import { requireJsonWithin } from '../../shared/json-text.ts'

/** Opens a window with cookies of its own. @param insecure accepts any certificate. */
export type OpenRecordedWindow = (options: { insecure: boolean }) => Promise<RecordedBrowser>

/** Records visits in a window of the desktop app, or by default in a browser of this machine. */
export function recordingsWith(openWindow: OpenRecordedWindow | undefined): Recordings {
  return {
    canOpen: async () => {
      if (openWindow !== undefined) return true
      const { findBrowser, hasDisplay } = await import('../record/browser/find-browser.ts')
      return hasDisplay() && findBrowser() !== null
    },
    open: async (url, options) => {
      const { Visit } = await import('../record/visit.ts')
      const visit = new Visit(url, options)
      await visit.record(() => (openWindow ?? openBrowserHere)(options))
      return visit
    },
    read: async (text, options) => {
      const { Visit } = await import('../record/visit.ts')
      const visit = new Visit('', options)
      visit.read(parsed(text))
      return visit
    },
  }
}

async function openBrowserHere({ insecure }: { insecure: boolean }): Promise<RecordedBrowser> {
  const [{ findBrowser, hasDisplay }, { openBrowser }] = await Promise.all([
    import('../record/browser/find-browser.ts'),
    import('../record/browser/open-browser.ts'),
  ])
  if (!hasDisplay()) throw new AppError('cannot-start', msg('record.noDisplay'), { hint: msg('record.useOwnMachine') })
  const path = findBrowser()
  if (path === null) throw new AppError('cannot-start', msg('record.noBrowser'), { hint: msg('record.installBrowser') })
  return openBrowser({ path, insecure })
}

function parsed(text: string): unknown {
  requireJsonWithin(text, IMPORT_LIMITS)
  try {
    return JSON.parse(text)
  } catch (cause) {
    throw new AppError('bad-input', msg('record.notHar'), { hint: msg('record.saveWithContent'), cause })
  }
}
