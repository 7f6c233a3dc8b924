<script setup lang="ts">
import { computed } from 'vue'
import type { ProposedCheck, ReviewStep } from '../../../shared/contract/recording.ts'
import CardBox from '../components/CardBox.vue'
import { useText } from '../locales/use-text.ts'
import { useRecording } from '../stores/recording.ts'
import FoldedExpression from './FoldedExpression.vue'
import { useRecordingCommands } from './use-recording-commands.ts'

/** The recorded steps by transaction, with the proposed checks. Each step and each check can be switched off. */
const props = defineProps<{ outline: ReviewStep[] }>()
const recording = useRecording()
const { attempt } = useRecordingCommands()
const { t } = useText()

const transactions = computed(() => {
  const numbered = props.outline.map((step, i) => ({ ...step, number: i + 1 }))
  return Map.groupBy(numbered, ({ transaction }) => transaction)
})

const hasPattern = ({ check }: ProposedCheck): boolean => /^[^"]* matches "|\{\{/.test(check)

function wordsFor({ kind }: ProposedCheck): string {
  return t(kind === 'success' || kind === 'redirect' ? 'review.pattern.other' : `review.pattern.${kind}`)
}

function toggle({ id }: ProposedCheck, event: Event): Promise<void> {
  return attempt(() => recording.switchCheck(id, (event.target as HTMLInputElement).checked))
}

/** The box shows the state of the node, so it stays as it is if the node refuses. */
async function toggleStep(step: number, { target }: Event): Promise<void> {
  const box = target as HTMLInputElement
  await attempt(() => recording.switchStep(step, box.checked))
  box.checked = recording.view?.result?.outline?.[step - 1]?.isDropped !== true
}

/** How many steps and values a note names. */
const MAX_NAMED = 5
const some = (all: readonly (string | number)[]): string =>
  [...all.slice(0, MAX_NAMED), ...(all.length > MAX_NAMED ? ['…'] : [])].join(t('review.comma'))
</script>

<template>
  <CardBox :title="t('review.outline')">
    <p>{{ t('review.outlineHow') }}</p>
    <table class="list-table" data-testid="record-outline">
      <thead>
        <tr>
          <th scope="col" class="transaction">{{ t('review.transaction') }}</th>
          <th scope="col" class="step">{{ t('review.stepName') }}</th>
          <th scope="col">{{ t('review.checks') }}</th>
        </tr>
      </thead>
      <tbody v-for="[transaction, steps] in transactions" :key="transaction">
        <tr
          v-for="(
            { name, number, checks, unproven, lacksBody, isDropped, droppedWith, neededBy, beginsSession }, i
          ) in steps"
          :key="name"
        >
          <th v-if="i === 0" scope="rowgroup" :rowspan="steps.length" data-testid="record-transaction">
            {{ transaction || '–' }}
          </th>
          <td>
            <label class="line">
              <input
                type="checkbox"
                :checked="!isDropped"
                :aria-describedby="`record-tie-${number}`"
                data-testid="record-step"
                @change="toggleStep(number, $event)"
              />
              <span class="position">{{ number }}</span>
              <span class="mono" :class="{ dropped: isDropped }">{{ name }}</span>
            </label>
            <div :id="`record-tie-${number}`" class="tie" :class="{ warn: isDropped }" data-testid="record-tie">
              <div v-if="neededBy">
                {{ t('review.neededBy', { n: neededBy.steps.length, steps: some(neededBy.steps) }) }}
                <code>{{ some(neededBy.values) }}</code>
              </div>
              <div v-if="beginsSession">{{ t('review.beginsSession') }}</div>
            </div>
          </td>
          <td>
            <div v-for="check in checks" :key="check.id" class="line check">
              <label class="kind">
                <input
                  type="checkbox"
                  :checked="check.isOn"
                  data-testid="record-check"
                  @change="toggle(check, $event)"
                />
                {{ t(`review.check.${check.kind}`) }}
              </label>
              <div class="how">
                <FoldedExpression v-if="hasPattern(check)" :words="wordsFor(check)" :expression="check.check" />
                <code v-else>{{ check.check }}</code>
                <span v-if="check.failedInReplay" class="failed">{{ t('review.failedInReplay') }}</span>
                <span v-if="check.canFailUnderLoad" class="caution">{{ t('review.canFailUnderLoad') }}</span>
              </div>
            </div>
            <span v-if="isDropped" class="line none" data-testid="record-dropped">
              {{ droppedWith ? t('review.droppedWith', { step: droppedWith }) : t('review.dropped') }}
            </span>
            <span v-else-if="checks.length === 0" class="line none">{{
              t(lacksBody ? 'review.lacksBody' : 'review.statusOnly')
            }}</span>
            <span
              v-if="unproven"
              :class="unproven === 'noText' ? 'none' : 'warn'"
              class="line"
              data-testid="record-unproven"
            >
              {{ t(`review.unproven.${unproven}`) }}
            </span>
          </td>
        </tr>
      </tbody>
    </table>
  </CardBox>
</template>

<style scoped>
p {
  padding: 4px 14px 0;
}
p,
code,
.how,
.none,
.dropped,
.tie:not(.warn),
.position {
  color: var(--text-2);
}
.list-table {
  table-layout: fixed;
}
.transaction {
  width: 17%;
}
.step {
  width: 36%;
}
.list-table tbody :is(th, td) {
  padding-block: 3px;
  line-height: 18px;
  vertical-align: top;
  white-space: normal;
  overflow-wrap: anywhere;
}
.list-table tbody th[scope] {
  padding-block: 7px;
  border-top: 1px solid var(--border);
  font-size: inherit;
  font-weight: 550;
  color: var(--text);
}
.line {
  display: flex;
  align-items: flex-start;
  gap: 8px;
  padding-block: 4px;
}
input {
  flex: none;
  margin: 2px 0 0;
}
.position {
  flex: 0 0 24px;
}
.dropped {
  text-decoration: line-through;
}
.tie {
  padding-left: 53px;
  font-size: 12px;
  line-height: 16px;
}
.kind {
  display: flex;
  flex: 0 0 176px;
  align-items: flex-start;
  gap: 8px;
}
.check {
  flex-wrap: wrap;
  row-gap: 2px;
}
.how {
  flex: 1 1 130px;
  min-width: 0;
}
.caution {
  display: block;
}
.failed {
  display: block;
  color: var(--bad);
}
</style>
