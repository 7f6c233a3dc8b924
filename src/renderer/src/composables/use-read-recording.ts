import { useRouter } from 'vue-router'
import { textOfFile } from '../../../shared/imports/file-text.ts'
import { asAppError } from '../../../shared/errors.ts'
import { useNotices } from '../stores/notices.ts'
import { useOpening, type Progress } from '../stores/opening.ts'
import { useRecording } from '../stores/recording.ts'

/** Limit for a HAR file with its responses, in characters. */
const MAX_CHARACTERS = 2 ** 28

/**
 * Returns a function that opens a HAR file on the recording screen, where its dynamic values can be found.
 * @param replaced the id of a task that was already imported from the same file, and that the recording will replace.
 */
export function useReadRecording(): (file: File, replaced?: string | null) => Promise<void> {
  const [recording, notices, router, opening] = [useRecording(), useNotices(), useRouter(), useOpening()]

  async function read(file: File, { signal, reading, converting }: Progress): Promise<void> {
    const text = await textOfFile(reading(file), file.name, MAX_CHARACTERS, { responses: true })
    signal.throwIfAborted()
    converting()
    await recording.read(text)
    if (signal.aborted) await recording.close()
    signal.throwIfAborted()
  }

  return async (file, replaced = null) => {
    if (recording.reading) return
    recording.reading = true
    const work = opening.follow(file.name, async (progress) => {
      try {
        await read(file, progress)
        recording.replaced = replaced
      } catch (error) {
        progress.signal.throwIfAborted()
        notices.showError(error)
        // On a conflict the recording screen still opens, so that the user can save or discard the other recording.
        if (asAppError(error).code !== 'conflict') return
      }
      await router.push({ name: 'record' })
    })
    await work.finally(() => (recording.reading = false))
  }
}
