import type { MessageData } from '../../../shared/messages/message.ts'
import { asAppError, type AppError } from '../../../shared/errors.ts'
import { defineStore } from 'pinia'
import { ref } from 'vue'
import type { Notice } from '../../../shared/contract/contract.ts'
import { useBridge } from './bridge.ts'
import { useCluster } from './cluster.ts'
import { remember, rememberedNames } from './remembered.ts'

/**
 * A notification at the bottom of the window. The backend supplies a `sentence` or an `error`; a screen supplies a
 * `text` and optionally an `action`.
 */
export interface NoticeRow {
  id: string
  level: Notice['level']
  text?: string
  /** A failed command: what is wrong and how to fix it. */
  error?: AppError
  /** An error that the user can resolve with `action`. Only its message is shown, not its hint. */
  question?: AppError
  sentence?: MessageData
  /** The notification disappears by itself. */
  isBrief?: boolean
  action?: { label: string; run: () => void }
}

/** Notices that are hidden in a cluster, because the banner and the sidebar already show the same. */
const CLUSTER_NOTICES: ReadonlySet<string> = new Set(['cluster', 'master'])

export const UNDO_MS = 10_000
/** Limit for brief notifications shown at once, because the log lines of a script could cover the screen. */
const MAX_BRIEF = 3

const NEWS = { key: 'stampede.news', most: 20 }

/** Whether this browser has shown a notice before. From now on it has. */
function wasShown(id: string): boolean {
  const shown = rememberedNames(NEWS.key)
  if (!shown.includes(id)) remember(NEWS.key, JSON.stringify([...shown, id].slice(-NEWS.most)))
  return shown.includes(id)
}

export const useNotices = defineStore('notices', () => {
  const bridge = useBridge()
  const cluster = useCluster()
  const rows = ref<NoticeRow[]>([])
  let made = 0

  function show(row: Omit<NoticeRow, 'id'>, lastsMs?: number): string {
    const id = `screen-${String(++made)}`
    rows.value = [...rows.value, { ...row, id }]
    if (lastsMs !== undefined) setTimeout(() => dismiss(id), lastsMs)
    return id
  }

  function dismiss(id: string): void {
    rows.value = rows.value.filter((row) => row.id !== id)
  }

  /** Reports a failed command: what is wrong and how to fix it. */
  function showError(error: unknown): void {
    show({ level: 'bad', error: asAppError(error) }, UNDO_MS)
  }

  function listen(): () => void {
    return bridge.on('notice', (notice) => {
      if (notice.isLog === true || (notice.isNews === true && wasShown(notice.id))) return
      if (CLUSTER_NOTICES.has(notice.id) && cluster.view?.mode === 'redis') return
      const all = [...rows.value.filter((row) => row.id !== notice.id), notice]
      const older = all.filter(({ isBrief }) => isBrief).slice(0, -MAX_BRIEF)
      rows.value = all.filter((row) => !older.includes(row))
      if (notice.level === 'info' || notice.isBrief === true) setTimeout(() => dismiss(notice.id), UNDO_MS)
    })
  }

  return { rows, show, dismiss, showError, listen }
})
