<script setup lang="ts">
import { computed } from 'vue'
import type { Settings } from '../../../shared/contract/contract.ts'
import { MAX_THREADS } from '../../../shared/contract/default-settings.ts'
import { formatDuration, parseDuration } from '../../../shared/duration.ts'
import { AppError, inputError } from '../../../shared/errors.ts'
import { count, percent, plainNumber } from '../../../shared/format.ts'
import { parseDecimal, parsePercent } from '../../../shared/quantity.ts'
import { parseRate } from '../../../shared/task/schema/parts/load-schema.ts'
import CardBox from '../components/CardBox.vue'
import { useText } from '../locales/use-text.ts'
import { useSettings } from '../stores/settings.ts'
import TextSetting from './TextSetting.vue'

/** Limits of this node. They also apply to runs that were started on other nodes. */
const store = useSettings()
const { t } = useText()
const limits = computed(() => store.settings.limits)
const maxRate = computed(() => (limits.value.maxRate === null ? '' : plainNumber(limits.value.maxRate)))
const maxInFlight = computed(() => (limits.value.maxInFlight === null ? '' : count(limits.value.maxInFlight)))
const stopAtErrors = computed(() => (limits.value.stopAtErrors === null ? '' : percent(limits.value.stopAtErrors)))
const maxDuration = computed(() =>
  limits.value.maxDurationMs === null ? '' : formatDuration(limits.value.maxDurationMs),
)

async function saveRate(text: string): Promise<void> {
  if (text.trim() === '') return save({ maxRate: null })
  const read = parseRate(text)
  if (!read.ok) throw inputError([read.problem])
  return save({ maxRate: read.rate })
}
async function saveDuration(text: string): Promise<void> {
  return save({ maxDurationMs: readBy(parseDuration, text, 'limits.durationWrong') })
}
async function saveInFlight(text: string): Promise<void> {
  return save({ maxInFlight: readBy(parseCount, text, 'limits.inFlightWrong') })
}
async function saveThreads(text: string): Promise<void> {
  return save({ threads: readBy((written) => parseCount(written, MAX_THREADS), text, 'limits.threadsWrong') })
}
async function saveErrors(text: string): Promise<void> {
  return save({ stopAtErrors: readBy(parsePercent, text, 'limits.errorsWrong') })
}
function save(change: Partial<Settings['limits']>): Promise<void> {
  return store.change({ limits: change })
}
function parseCount(text: string, most = Infinity): number | null {
  const parsed = parseDecimal(text)
  return parsed !== null && Number.isInteger(parsed) && parsed > 0 && parsed <= most ? parsed : null
}
/** Parses a limit. An empty text means no limit. */
function readBy(parse: (text: string) => number | null, text: string, wrong: Parameters<typeof t>[0]): number | null {
  const value = text.trim() === '' ? null : parse(text.trim())
  if (value === null && text.trim() !== '') throw new AppError('bad-input', t(wrong))
  return value
}
</script>

<template>
  <CardBox :title="t('limits.title')" :sub="t('limits.sub')">
    <TextSetting
      narrow
      :label="t('limits.rate')"
      :note="t('limits.rateNote')"
      :value="maxRate"
      :save="saveRate"
      :placeholder="t('limits.none')"
      testid="limit-rate"
    />
    <TextSetting
      narrow
      :label="t('limits.duration')"
      :note="t('limits.durationNote')"
      :value="maxDuration"
      :save="saveDuration"
      :placeholder="t('limits.none')"
      testid="limit-duration"
    />
    <TextSetting
      narrow
      :label="t('limits.inFlight')"
      :note="t('limits.inFlightNote')"
      :value="maxInFlight"
      :save="saveInFlight"
      :placeholder="t('limits.none')"
      testid="limit-in-flight"
    />
    <TextSetting
      narrow
      :label="t('limits.errors')"
      :note="t('limits.errorsNote')"
      :value="stopAtErrors"
      :save="saveErrors"
      :placeholder="t('limits.none')"
      testid="limit-errors"
    />
    <TextSetting
      narrow
      :label="t('limits.threads')"
      :note="t('limits.threadsNote')"
      :value="String(limits.threads ?? '')"
      :save="saveThreads"
      :placeholder="t('limits.automatic')"
      testid="limit-threads"
    />
  </CardBox>
</template>
