import { onBeforeUnmount, onMounted } from 'vue'
import { useSave } from './export-text.ts'
import { useText } from '../locales/use-text.ts'
import { useBridge } from '../stores/bridge.ts'
import { useCapacity } from '../stores/capacity.ts'
import { useNotices } from '../stores/notices.ts'

/** The searches of this machine, kept up to date while the screen is open. */
export function useSearches(): ReturnType<typeof useCapacity> {
  const [capacity, notices] = [useCapacity(), useNotices()]
  let stop: (() => void) | undefined
  onMounted(() => {
    stop = capacity.listen()
    void capacity.load().catch(notices.showError)
  })
  onBeforeUnmount(() => {
    stop?.()
    // Without events, the list gets outdated.
    capacity.loaded = false
  })
  return capacity
}

/** Saves the HTML report of a search, or of its comparison with an earlier one. */
export function useSearchReport(): (id: string, baseline?: string) => void {
  const [bridge, notices, saveFile] = [useBridge(), useNotices(), useSave()]
  const { language } = useText()
  return (id, baseline) =>
    void bridge
      .invoke('capacity.report', { id, language: language.value, ...(baseline !== undefined && { baseline }) })
      .then(({ text, mediaType, fileName }) => saveFile(text, mediaType, fileName))
      .catch(notices.showError)
}
