<script setup lang="ts">
import { computed, onBeforeUnmount, onMounted, ref, watch } from 'vue'
import type { TaskSpec } from '../../../../shared/task/task.ts'
import { useText } from '../../locales/use-text.ts'
import { headerCompletions } from './completions.ts'
import { useFieldProblems } from './field-problems.ts'
import {
  caretPoint,
  currentOffers,
  MAX_OFFERS,
  offersOf,
  withEnvironmentNames,
  openBraces,
  withVariable,
  type CodeNames,
  type Offer,
  type OpenBraces,
} from './variable-menu.ts'
import { useEnvironments } from '../../stores/environments.ts'

/**
 * The autocomplete menu that all fields share. It suggests variables after `{{` in any field that accepts them. It also
 * suggests header names if the field's `data-header` attribute is empty, or values if the attribute names a header.
 * Arrow keys select, Enter or Tab inserts, Escape closes.
 */
const props = defineProps<{
  names: Pick<TaskSpec, 'vars' | 'env' | 'draw' | 'data'>
  /** Names of the values that earlier steps extract. */
  extracted: readonly string[]
  /** A function, because scripts are searched only when the menu opens. */
  ofCode: () => CodeNames
}>()
type Field = HTMLInputElement | HTMLTextAreaElement
const { t } = useText()
interface Open {
  /** The unclosed `{{` that the user has typed. If null, a suggestion replaces the whole text of the field. */
  braces: OpenBraces | null
  offers: (Pick<Offer, 'name'> & Partial<Offer>)[]
  left: number
  top: number
}
const open = ref<Open | null>(null)
/** Index of the selected suggestion; -1 if no suggestion starts with the typed text. */
const chosen = ref(0)
let field: Field | null = null
const offers = computed(() => open.value?.offers ?? [])
const { choosing } = useFieldProblems()
watch(offers, () => choosing(offers.value.length > 0))

function update(event: Event): void {
  const target = event.target as Field
  const caret = target.dataset['variables'] === undefined ? null : target.selectionStart
  const braces = caret === null ? null : openBraces(target.value, caret)
  const { header } = target.dataset
  if (braces === null && header === undefined) return close()
  const found =
    braces === null
      ? headerCompletions(header ? { valuesOf: header } : 'names', target.value).map((name) => ({ name }))
      : currentOffers.value(braces.typed)
  field = target
  chosen.value = braces !== null || found[0]?.name.toLowerCase().startsWith(target.value.toLowerCase()) ? 0 : -1
  open.value = { braces, offers: found.slice(0, MAX_OFFERS), ...caretPoint(target, braces?.from ?? 0) }
  linkField()
}
function close(): void {
  open.value = null
  linkField()
}
/** Links the list to the field, so that screen readers announce it. */
function linkField(): void {
  if (field === null) return
  const shown = open.value !== null && offers.value.length > 0
  if (shown) {
    field.setAttribute('aria-controls', 'variable-menu')
    if (chosen.value >= 0) field.setAttribute('aria-activedescendant', `variable-${String(chosen.value)}`)
  } else {
    field.removeAttribute('aria-controls')
    field.removeAttribute('aria-activedescendant')
  }
}
function insert(index: number): void {
  const offer = offers.value[index]
  if (field === null || open.value === null || offer === undefined) return
  const { braces } = open.value
  const next =
    braces === null
      ? { text: offer.name, caret: offer.name.length }
      : withVariable(field.value, field.selectionStart ?? 0, braces, offer.name)
  field.value = next.text
  field.dispatchEvent(new Event('input', { bubbles: true }))
  field.setSelectionRange(next.caret, next.caret)
  close()
}
function press(event: KeyboardEvent): void {
  if (open.value === null || offers.value.length === 0 || event.ctrlKey || event.metaKey || event.altKey) return
  const step = { ArrowDown: 1, ArrowUp: -1 }[event.key]
  const { length } = offers.value
  if (step !== undefined)
    chosen.value = chosen.value < 0 && step < 0 ? length - 1 : (chosen.value + step + length) % length
  else if (chosen.value >= 0 && (event.key === 'Enter' || event.key === 'Tab')) insert(chosen.value)
  else if (event.key === 'Escape') close()
  else return
  event.preventDefault()
  event.stopPropagation()
  linkField()
}

onMounted(() => {
  currentOffers.value = (typed) =>
    offersOf(withEnvironmentNames(props.names, useEnvironments().all), props.extracted, typed, props.ofCode())
  document.addEventListener('input', update)
  document.addEventListener('keydown', press, true)
  document.addEventListener('focusout', close)
})
onBeforeUnmount(() => {
  document.removeEventListener('input', update)
  document.removeEventListener('keydown', press, true)
  document.removeEventListener('focusout', close)
})
</script>

<template>
  <Teleport to="body">
    <ul
      v-if="open && offers.length > 0"
      id="variable-menu"
      class="popup menu"
      role="listbox"
      :aria-label="t(open.braces ? 'variable.offers' : 'header.offers')"
      :style="{ left: `${open.left}px`, top: `${open.top}px` }"
    >
      <li
        v-for="(offer, i) in offers"
        :id="`variable-${i}`"
        :key="offer.name"
        class="item"
        role="option"
        :aria-selected="i === chosen"
        :data-highlighted="i === chosen ? '' : undefined"
        @mousedown.prevent="insert(i)"
      >
        <span class="mono">{{ offer.name }}</span>
        <small v-if="offer.source">{{ t(`variable.from.${offer.source}`) }}</small>
      </li>
    </ul>
  </Teleport>
</template>

<style scoped>
.menu {
  position: fixed;
  width: max-content;
  min-width: 220px;
  max-width: 420px;
}
small {
  font-size: 12px;
  color: var(--text-3);
}
</style>
