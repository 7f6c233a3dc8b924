import { ref, watch, type Ref } from 'vue'
import { useRouter } from 'vue-router'

/** A choice that is kept with this entry of the browser's history, so that Back and a reload show it again. */
export function useKeptChoice<T extends string | null>(name: string, initial: T): Ref<T> {
  const { history } = useRouter().options
  const choice = ref(history.state[name] ?? initial) as Ref<T>
  watch(choice, (value) => history.replace(history.location, { [name]: value }), { flush: 'sync' })
  return choice
}
