<script setup lang="ts">
import { computed } from 'vue'
import type { Settings } from '../../../shared/contract/contract.ts'
import { MIN_DURATION_MS, MOST } from '../../../shared/contract/default-settings.ts'
import { formatDuration, parseDuration } from '../../../shared/duration.ts'
import { AppError, inputError } from '../../../shared/errors.ts'
import { percent, plainNumber } from '../../../shared/format.ts'
import { parsePercent } from '../../../shared/quantity.ts'
import { parseRate } from '../../../shared/task/schema/parts/load-schema.ts'
import CardBox from '../components/CardBox.vue'
import { useText } from '../locales/use-text.ts'
import { useSettings } from '../stores/settings.ts'
import CountSetting from './CountSetting.vue'
import TextSetting from './TextSetting.vue'

/** Limits of this node. They also apply to runs that were started on other nodes. */
const store = useSettings()
const { t } = useText()
const given = computed(() => store.settings.given ?? {})
/** The limit that is in force. */
function limit(name: 'maxRate' | 'maxDurationMs' | 'maxInFlight' | 'stopAtErrors'): number | null {
  return given.value[name]?.value ?? store.settings.limits[name]
}
const shown = (value: number | null, format: (value: number) => string): string => (value === null ? '' : format(value))

async function saveRate(text: string): Promise<void> {
  if (text.trim() === '') return save({ maxRate: null })
  const read = parseRate(text)
  if (!read.ok) throw inputError([read.problem])
  return save({ maxRate: read.rate })
}
async function saveDuration(text: string): Promise<void> {
  const maxDurationMs = readBy(parseDuration, text, 'limits.durationWrong')
  if (maxDurationMs !== null && maxDurationMs < MIN_DURATION_MS)
    throw new AppError('bad-input', t('limits.durationShort', { least: formatDuration(MIN_DURATION_MS) }))
  return save({ maxDurationMs: maxDurationMs && Math.round(maxDurationMs) })
}
async function saveErrors(text: string): Promise<void> {
  return save({ stopAtErrors: readBy(parsePercent, text, 'limits.errorsWrong') })
}
function save(change: Partial<Settings['limits']>): Promise<void> {
  return store.change({ limits: change })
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
      path="limits.maxRate"
      :value="shown(limit('maxRate'), plainNumber)"
      :given-by="given.maxRate?.by"
      :save="saveRate"
      :placeholder="t('limits.none')"
      testid="limit-rate"
    />
    <TextSetting
      narrow
      :label="t('limits.duration')"
      :note="t('limits.durationNote')"
      path="limits.maxDurationMs"
      :value="shown(limit('maxDurationMs'), formatDuration)"
      :given-by="given.maxDurationMs?.by"
      :save="saveDuration"
      :placeholder="t('limits.none')"
      testid="limit-duration"
    />
    <CountSetting
      :label="t('limits.inFlight')"
      :note="t('limits.inFlightNote')"
      path="limits.maxInFlight"
      :value="limit('maxInFlight')"
      :most="MOST.maxInFlight"
      :given-by="given.maxInFlight?.by"
      :placeholder="t('limits.none')"
      testid="limit-in-flight"
    />
    <TextSetting
      narrow
      :label="t('limits.errors')"
      :note="t('limits.errorsNote')"
      path="limits.stopAtErrors"
      :value="shown(limit('stopAtErrors'), percent)"
      :given-by="given.stopAtErrors?.by"
      :save="saveErrors"
      :placeholder="t('limits.none')"
      testid="limit-errors"
    />
    <CountSetting
      :label="t('limits.threads')"
      :note="t('limits.threadsNote')"
      path="limits.threads"
      :value="store.settings.limits.threads"
      :most="MOST.threads"
      :placeholder="t('limits.automatic')"
      testid="limit-threads"
    />
  </CardBox>
</template>
