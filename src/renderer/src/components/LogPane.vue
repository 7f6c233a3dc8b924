<script setup lang="ts">
import { computed, ref, useTemplateRef, watch } from 'vue'
import { count, elapsed } from '../../../shared/format.ts'
import type { RunLog, RunLogLine } from '../../../shared/results/run-log.ts'
import { useCopy } from '../composables/export-text.ts'
import { useText } from '../locales/use-text.ts'
import SearchField from './SearchField.vue'

/** The log of a script. While it is scrolled to its end, it follows new lines. Nodes are named if there are several. */
const props = defineProps<{ log: RunLog | undefined; nodes?: readonly { id: string; name: string }[] }>()
const { t } = useText()
const copy = useCopy()
const box = useTemplateRef<HTMLElement>('box')
const filter = ref('')
const rows = computed(() =>
  (props.log?.lines ?? [])
    .map((line) => ({ ...line, origin: originOf(line) }))
    .filter((row) => plainText(row).toLowerCase().includes(filter.value.toLowerCase())),
)
let isAtEnd = true
watch([rows, box], () => isAtEnd && box.value?.scrollTo({ top: box.value.scrollHeight }), { flush: 'post' })

function originOf({ stage, second, nodeId, scenario, level }: RunLogLine): string {
  const { nodes = [] } = props
  const time = second === undefined ? stage && t(`scriptTry.${stage}`) : elapsed(second * 1000)
  const node = nodes.length > 1 && nodes.find(({ id }) => id === nodeId)?.name
  return [time, node, scenario, level !== 'info' && level].filter(Boolean).join(' · ')
}

function plainText({ origin, text }: { origin: string; text: string }): string {
  return origin === '' ? text : `${origin}\t${text}`
}

function noteScroll({ target }: Event): void {
  const { scrollTop, clientHeight, scrollHeight } = target as HTMLElement
  isAtEnd = scrollTop + clientHeight >= scrollHeight - 4
}
</script>

<template>
  <p v-if="log === undefined" class="tools dim">{{ t('log.empty') }}</p>
  <template v-else>
    <div class="tools">
      <SearchField v-model="filter" class="filter" :label="t('log.filter')" />
      <span v-if="log.dropped > 0" class="warn" data-testid="log-dropped">
        {{ t('log.dropped', { count: count(log.dropped), total: count(log.dropped + log.lines.length) }) }}
      </span>
      <button type="button" class="link" @click="copy(rows.map(plainText).join('\n'))">{{ t('try.copy') }}</button>
    </div>
    <div
      ref="box"
      class="lines mono"
      role="log"
      aria-live="off"
      tabindex="0"
      :aria-label="t('log.lines')"
      @scroll="noteScroll"
    >
      <p v-for="({ origin, level, text }, i) in rows" :key="i">
        <span v-if="origin" class="origin dim">{{ origin }}</span>
        <span class="text" :class="{ warn: level === 'warn', bad: level === 'error' }">{{ text }}</span>
      </p>
      <p v-if="rows.length === 0" class="dim">{{ t('log.noMatch') }}</p>
    </div>
  </template>
</template>

<style scoped>
.tools {
  display: flex;
  flex: none;
  flex-wrap: wrap;
  align-items: center;
  gap: 4px 12px;
  padding: 6px 14px;
  font-size: 12px;
}
.tools .filter {
  width: 170px;
  height: 26px;
}
.link {
  margin-left: auto;
}
.lines {
  min-height: 0;
  max-height: 260px;
  margin-bottom: 8px;
  padding: 0 14px;
  overflow: auto;
  outline-offset: -2px;
  line-height: 20px;
}
.lines p {
  display: flex;
  gap: 12px;
}
.origin {
  flex: none;
  max-width: 50%;
}
.text {
  white-space: pre-wrap;
  overflow-wrap: anywhere;
}
</style>
