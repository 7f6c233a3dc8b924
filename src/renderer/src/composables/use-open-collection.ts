import { AppError } from '../../../shared/errors.ts'
import type { FileBeside } from '../../../shared/imports/data-files.ts'
import { useBridge } from '../stores/bridge.ts'
import { useNotices } from '../stores/notices.ts'
import { useOpening } from '../stores/opening.ts'
import type { CollectionFolder } from '../stores/tasks.ts'
import { droppedFiles, givenFiles, pickedFiles } from './given-files.ts'
import { usePaste } from './use-paste.ts'
import { withFiles, withStartsOf } from './with-files.ts'

/** Opens the folder of a collection as a task. Of several collections in it, the user chooses one. */
export function useOpenCollection(): {
  /** In the desktop app, for a folder that the user has chosen. */
  openPath: (name: string, path: string) => Promise<void>
  openPicked: (files: readonly File[], beside?: readonly FileBeside[]) => Promise<void>
  openDropped: (entry: FileSystemDirectoryEntry, file: File | null) => Promise<void>
} {
  const [bridge, notices, opening, { open }] = [useBridge(), useNotices(), useOpening(), usePaste()]

  function openFolder(
    name: string,
    read: (signal: AbortSignal) => Promise<CollectionFolder>,
    beside: readonly FileBeside[] = [],
  ): Promise<void> {
    const work = async (signal: AbortSignal): Promise<void> => {
      const folder = await read(signal)
      try {
        const imported = await bridge.invoke('import.parse', {
          format: 'auto',
          text: '',
          ...folder,
          ...withStartsOf(beside),
        })
        signal.throwIfAborted()
        await open(withFiles({ ...imported, text: '', folder }, beside), true)
      } catch (error) {
        const paths = collectionsIn(error)
        if (paths.length === 0 || signal.aborted) throw error
        const choose = (collection: string): Promise<void> =>
          openFolder(name, () => Promise.resolve({ ...folder, collection }), beside)
        opening.collections = { name, paths, choose }
      }
    }
    return opening.follow(name, ({ signal }) => work(signal)).catch(notices.showError)
  }

  const openPath = (name: string, path: string): Promise<void> => openFolder(name, () => Promise.resolve({ path }))

  function openPicked(list: readonly File[], beside?: readonly FileBeside[]): Promise<void> {
    const files = pickedFiles(list)
    const name = files[0]?.path.split('/')[0] ?? ''
    return openFolder(name, async (signal) => ({ files: await givenFiles(files, signal) }), beside)
  }

  function openDropped(entry: FileSystemDirectoryEntry, file: File | null): Promise<void> {
    const path = file === null ? undefined : window.stampede?.pathOf(file)
    if (path !== undefined) return openPath(entry.name, path)
    return openFolder(entry.name, async (signal) => ({
      files: await givenFiles(await droppedFiles(entry, signal), signal),
    }))
  }

  return { openPath, openPicked, openDropped }
}

function collectionsIn(error: unknown): string[] {
  const problems = error instanceof AppError ? error.problems : []
  return problems.filter(({ path }) => path === 'collection').map(({ message }) => message)
}
