<script setup lang="ts">
import { RadioGroupItem, RadioGroupRoot } from 'reka-ui'
import { computed, nextTick, ref, useTemplateRef } from 'vue'
import ActionMenu, { type MenuItem } from '../../components/ActionMenu.vue'
import AppIcon from '../../components/AppIcon.vue'
import { targetText } from '../../labels/task-text.ts'
import { useText } from '../../locales/use-text.ts'
import { useFieldProblems } from '../fields/field-problems.ts'
import { duplicateStep, moveStep, removeStep, type StepForm, type StepsForm } from './step-form.ts'
import { useRowDrag } from './use-row-drag.ts'

/**
 * The list of steps. `results` holds each step's outcome from the last "Try once", by step name. The `add` event asks
 * for a new step; `rename` and `order` ask to open the fields for the name and the order.
 */
const props = defineProps<{ form: StepsForm; results: ReadonlyMap<string, { ok: boolean; status: number | null }> }>()
const selected = defineModel<number>('selected', { required: true })
const emit = defineEmits<{ add: []; rename: []; order: [] }>()
const { problemAt } = useFieldProblems()
const { t } = useText()
const list = useTemplateRef<{ $el: HTMLElement }>('list')
const { dragged, begin } = useRowDrag(
  computed(() => list.value?.$el ?? null),
  move,
)
/** The last move, for screen readers. */
const announcement = ref('')
const value = computed({ get: () => String(selected.value), set: (index) => (selected.value = Number(index)) })

function menuOf(index: number): MenuItem[] {
  const last = props.form.steps.length - 1
  return [
    { label: t('steps.rename'), focuses: true, run: () => emit('rename') },
    { label: t('steps.duplicate'), run: () => (selected.value = duplicateStep(props.form, index)) },
    { label: t('steps.up'), disabled: index === 0, run: () => move(index, index - 1) },
    { label: t('steps.down'), disabled: index === last, run: () => move(index, index + 1) },
    {
      label: t('editor.remove'),
      danger: true,
      run: () => (selected.value = removeStep(props.form, index, selected.value)),
    },
  ]
}

/** Summarises a step's checks and extractions, such as `2 checks, 1 extracted value`. */
function marksOf({ checks, extract }: StepForm): string {
  return [
    checks.length > 0 ? t('steps.checkCount', { n: checks.length }) : '',
    extract.length > 0 ? t('steps.extractCount', { n: extract.length }) : '',
  ]
    .filter(Boolean)
    .join(', ')
}

function move(from: number, to: number): void {
  const { steps } = props.form
  const step = steps[from]
  if (step === undefined || to < 0 || to >= steps.length || from === to) return
  selected.value = moveStep(props.form, from, to, selected.value)
  announcement.value = t('steps.moved', { name: step.name, n: to + 1, of: steps.length })
}

/** Moves a step with the arrow keys. The focus stays on its handle, so that the next key press moves it further. */
function moveByKey(index: number, event: KeyboardEvent): void {
  const by = { ArrowUp: -1, ArrowDown: 1 }[event.key]
  if (by === undefined) return
  event.preventDefault()
  event.stopPropagation()
  const to = Math.min(Math.max(index + by, 0), props.form.steps.length - 1)
  move(index, to)
  void nextTick(() => list.value?.$el.children[to]?.querySelector<HTMLElement>('.handle')?.focus())
}
</script>

<template>
  <section class="card" :aria-label="t('editor.steps')">
    <RadioGroupRoot
      ref="list"
      v-model="value"
      class="steps"
      orientation="vertical"
      :aria-label="t('steps.shown')"
      data-testid="step-strip"
    >
      <div
        v-for="(step, i) in form.steps"
        :key="i"
        class="row"
        :class="{ selected: i === selected, dragged: i === dragged }"
        data-testid="step-row"
      >
        <button
          type="button"
          class="handle"
          :tabindex="i === selected ? 0 : -1"
          :aria-label="t('steps.move', { name: step.name })"
          :title="t('steps.moveHint')"
          @pointerdown="begin(i, $event)"
          @keydown="moveByKey(i, $event)"
        >
          <span class="n">{{ i + 1 }}</span><AppIcon class="grip" name="grip" :size="14" />
        </button>
        <RadioGroupItem :value="String(i)" class="step" @dblclick="$emit('rename')">
          <span class="line">
            <b class="truncate">{{ step.name || t('steps.unnamed') }}</b>
            <i v-if="problemAt(`steps[${i}]`)" class="bad" role="img" :aria-label="t('editor.hasProblem')">●</i>
            <em v-if="results.has(step.name)" :class="results.get(step.name)?.ok ? 'ok' : 'bad'">
              {{ results.get(step.name)?.status ?? (results.get(step.name)?.ok ? '✓' : '✕') }}
            </em>
          </span>
          <span class="line dim">
            <span class="truncate mono" :title="step.request.url">{{ targetText(step.request) }}</span>
            <span v-if="marksOf(step)" class="marks" role="img" :aria-label="marksOf(step)" :title="marksOf(step)">
              <template v-if="step.checks.length > 0">✓{{ step.checks.length }}</template>
              <template v-if="step.extract.length > 0"> ↧{{ step.extract.length }}</template>
            </span>
          </span>
        </RadioGroupItem>
        <span v-if="i === selected" class="more">
          <ActionMenu :label="t('steps.moreOf', { name: step.name })" :items="() => menuOf(i)" />
        </span>
      </div>
    </RadioGroupRoot>
    <p class="sr-only" role="status">{{ announcement }}</p>
    <footer>
      <button type="button" class="link" data-testid="add-step" @click="$emit('add')">
        {{ t('steps.add') }}
      </button>
      <button type="button" class="order dim" :title="t('steps.orderHint')" @click="$emit('order')">
        {{ t(`steps.${form.stepOrder}`) }}
      </button>
    </footer>
  </section>
</template>

<style scoped>
section {
  display: flex;
  flex-direction: column;
  min-height: 0;
}
.steps {
  display: flex;
  flex: 0 1 auto;
  flex-direction: column;
  gap: 2px;
  min-height: 0;
  padding: 6px;
  overflow-y: auto;
}
.row {
  position: relative;
  display: flex;
  align-items: stretch;
  flex: none;
  border-radius: var(--radius-control);
}
.row:hover {
  background: color-mix(in srgb, var(--raised) 55%, transparent);
}
.row:is(.selected, .dragged) {
  background: var(--raised);
}
.handle {
  display: grid;
  place-content: center;
  flex: none;
  width: 22px;
  color: var(--text-3);
  cursor: grab;
  touch-action: none;
}
.handle > * {
  grid-area: 1 / 1;
  justify-self: center;
}
.grip {
  visibility: hidden;
}
:is(.row:hover, .handle:focus-visible) .grip {
  visibility: visible;
}
:is(.row:hover, .handle:focus-visible) .n {
  visibility: hidden;
}
.step {
  flex: 1;
  min-width: 0;
  padding: 5px 8px 5px 2px;
  border-radius: var(--radius-control);
  color: var(--text-2);
}
.selected .step {
  color: var(--text);
}
.line {
  display: flex;
  align-items: center;
  gap: 6px;
}
.line > .truncate {
  flex: 1;
}
b {
  font-weight: 500;
}
.selected b {
  font-weight: 600;
}
.mono {
  font-size: 11px;
}
i,
em {
  flex: none;
  font-style: normal;
}
i {
  font-size: 9px;
}
em {
  font-size: 12px;
}
.marks {
  flex: none;
  font-size: 11px;
}
.selected .line:last-child {
  padding-right: 20px;
}
.more {
  position: absolute;
  right: 2px;
  bottom: -1px;
}
footer {
  display: flex;
  align-items: center;
  justify-content: space-between;
  gap: 8px;
  flex: none;
  padding: 8px 12px;
  border-top: 1px solid var(--border);
}
.link {
  flex: none;
  font-weight: 550;
}
.order {
  overflow: hidden;
  font-size: 12px;
  text-overflow: ellipsis;
  white-space: nowrap;
}
.order:hover {
  color: var(--text);
}
</style>
