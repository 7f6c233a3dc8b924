import { computed, type ComputedRef } from 'vue'
import { tableReader, type Reader } from '../../../../shared/tables/table.ts'
import { useText } from '../../locales/use-text.ts'

export function useTableReader(form: 'short' | 'full' = 'full'): ComputedRef<Reader> {
  const { language, fieldText } = useText()
  return computed(() => tableReader(language.value, form, fieldText))
}
