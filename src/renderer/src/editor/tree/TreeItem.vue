<script setup lang="ts">
import { computed } from 'vue'
import type { Problem } from '../../../../shared/errors.ts'
import AppIcon from '../../components/AppIcon.vue'
import type { Text } from '../../locales/use-text.ts'
import { isSection } from '../steps/flow-form.ts'
import { holdOf } from '../request/request-form.ts'
import { holdText, lackText, rowText, shareText, triedText } from './row-text.ts'
import { isOff, switchOf, type TreeRow } from './tree-rows.ts'
import type { TriedRow } from './tried-path.ts'
import { meanMs } from '../../../../shared/task/workload/visit-length.ts'
import { aboutTime } from '../../../../shared/task/scenarios/load-amount.ts'

/** One row of the tree, with its problem and what "Try once" did there. */
const props = defineProps<{
  row: TreeRow
  text: Text
  problem: Problem | undefined
  warning: Problem | undefined
  hasCode: boolean
  tried: TriedRow | undefined
}>()
/** Extracted values can be whole pages. */
const VALUE_CHARACTERS = 200
const label = computed(() => rowText(props.row, props.text.t))
/** A long path breaks after a slash. */
const nameParts = computed(() => label.value.name.split(/(?<=[^/\s][/?&])/))
const step = computed(() => props.row.form.steps[props.row.node.step])
const pauseMs = computed(() => (step.value?.once === 'leave' ? 0 : meanMs(step.value?.thinkTime.trim())))
const hold = computed(() => step.value && holdOf(step.value.request))
const tooltip = computed(() =>
  props.row.kind === 'transaction' ? props.text.t('tree.transaction') : step.value?.request.url,
)
</script>

<template>
  <div
    role="treeitem"
    class="row"
    :class="[isSection(row.kind) ? 'section' : row.kind, { off: isOff(row) }]"
    :style="{ '--indent': row.indent }"
    :aria-level="row.level"
    :aria-posinset="row.index + 1"
    :data-key="row.key"
    :data-kind="row.kind"
    :data-testid="row.kind === 'step' ? 'step-row' : undefined"
    :draggable="!isSection(row.kind) && row.kind !== 'else'"
    :title="tooltip"
  >
    <span class="twist"><AppIcon v-if="row.children.length > 0" name="chevron" :size="12" /></span>
    <span class="label">
      <AppIcon v-if="row.kind === 'transaction'" name="history" :size="13" />
      <span v-if="label.kind" class="kind">{{ `${label.kind} ` }}</span>
      <span class="name"
        ><template v-for="(part, i) in nameParts" :key="i"><wbr v-if="i > 0" />{{ part }}</template></span
      >
    </span>
    <span class="notes">
      <span
        v-if="warning"
        class="warn"
        role="img"
        :aria-label="text.t('warnings.has')"
        :title="text.messageText(warning)"
        >▲</span
      >
      <span v-if="hasCode" class="sign" role="img" :aria-label="text.t('stepCode.has')" :title="text.t('stepCode.has')"
        ><AppIcon name="code" :size="13"
      /></span>
      <span v-if="shareText(row)">{{ shareText(row) }}</span>
      <span
        v-if="step?.rateLimit.trim()"
        class="sign"
        role="img"
        :aria-label="text.t('tree.limited', { names: step.rateLimit })"
        :title="text.t('tree.limited', { names: step.rateLimit })"
        ><AppIcon name="gauge" :size="13"
      /></span>
      <span
        v-if="hold !== undefined"
        class="sign"
        role="img"
        :aria-label="holdText(hold, text.t)"
        :title="holdText(hold, text.t)"
        ><AppIcon name="link" :size="13"
      /></span>
      <span v-if="step && pauseMs > 0" class="think" :title="text.t('pauses.after', { time: step.thinkTime })">{{
        aboutTime(pauseMs)
      }}</span>
      <span v-if="switchOf(row)?.disabled">{{ text.t('tree.disabled') }}</span>
      <span v-else-if="tried && !isOff(row)" :class="tried.hasFailed ? 'bad' : { ok: tried.reached > 0 }">
        {{ triedText(row, tried, text.t) }}
      </span>
      <span v-else-if="step" aria-hidden="true" :title="text.t('editor.checksAndValues')">
        <template v-if="step.checks.length > 0">✓{{ step.checks.length }}</template>
        <template v-if="step.extract.length > 0"> ↧{{ step.extract.length }}</template>
      </span>
    </span>
    <span
      v-for="(value, name) in tried?.response?.extracted"
      :key="name"
      class="detail value mono truncate"
      :title="value.slice(0, VALUE_CHARACTERS)"
    >
      {{ name }} = {{ value.slice(0, VALUE_CHARACTERS) }}
    </span>
    <span v-if="problem" class="detail bad">{{ lackText(problem, text.t) ?? text.fieldText(problem, 'message') }}</span>
  </div>
</template>

<style scoped>
.row {
  display: grid;
  grid-template-columns: 16px minmax(0, 1fr) auto;
  padding: 3px 6px 3px calc(var(--indent) * 12px);
  border-radius: var(--radius-control);
  outline-offset: -2px;
  cursor: default;
  user-select: none;
}
/* The rows of a large tree are laid out when they come into view. */
.row:nth-child(n + 60) {
  content-visibility: auto;
  contain-intrinsic-block-size: auto 18px;
}
.row:hover {
  background: color-mix(in srgb, var(--raised) 55%, transparent);
}
.row.within,
.row[aria-selected='true'] {
  background: var(--raised);
  box-shadow: inset 2px 0 var(--accent);
}
.row[data-drop='inside'] {
  box-shadow: inset 0 0 0 2px var(--accent);
}
.row[data-drop='before'] {
  box-shadow: inset 0 2px var(--accent);
}
.row[data-drop='after'] {
  box-shadow: inset 0 -2px var(--accent);
}
.twist {
  display: grid;
  place-content: center;
  height: 18px;
  color: var(--text-3);
}
[aria-expanded='false'] > .twist {
  rotate: -90deg;
}
.label {
  overflow-wrap: anywhere;
}
.label svg {
  display: inline;
  margin-right: 4px;
  color: var(--accent);
  vertical-align: -2px;
}
.kind {
  color: var(--accent);
  font-weight: 550;
}
.step .kind {
  color: var(--text-2);
  font: 10.5px var(--mono);
}
.section .kind {
  color: var(--text-2);
  font-size: 11.5px;
  font-weight: 400;
}
.transaction .name {
  font-weight: 550;
}
.scenario .name {
  font-size: 14px;
  font-weight: 650;
}
.scenario:not(:first-child) {
  margin-top: 8px;
}
.off :is(.name, .kind) {
  color: var(--text-2);
  text-decoration: line-through;
}
.notes {
  display: flex;
  gap: 6px;
  padding-left: 6px;
  color: var(--text-2);
  font-size: 11px;
  white-space: nowrap;
}
.sign {
  display: grid;
  place-content: center;
  height: 18px;
}
/* The two bars of a pause sign. */
.think::before {
  content: '';
  display: inline-block;
  box-sizing: border-box;
  width: 6px;
  height: 8px;
  margin-right: 3px;
  border-inline: 2px solid var(--text-3);
}
.detail {
  grid-column: 2 / -1;
  font-size: 11px;
  line-height: 15px;
  overflow-wrap: anywhere;
}
.value {
  color: var(--text-2);
}
</style>
