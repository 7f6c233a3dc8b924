<script setup lang="ts">
import { computed } from 'vue'
import AppButton from '../../components/AppButton.vue'
import CardBox from '../../components/CardBox.vue'
import IconButton from '../../components/IconButton.vue'
import LogPane from '../../components/LogPane.vue'
import { useText } from '../../locales/use-text.ts'
import ScriptEvent from './ScriptEvent.vue'
import type { Attempt } from './use-attempt.ts'

/** The result of "Try once" for a script, beside its log. */
const props = defineProps<{ attempt: Attempt; trying: boolean }>()
defineEmits<{ close: [] }>()
const { t, messageText } = useText()
const tried = computed(() => props.attempt.result?.script)
const hasPassed = computed(() => props.attempt.result?.ok === true)
</script>

<template>
  <div class="attempt">
    <CardBox :title="t('scriptTry.events')">
      <template #beside>
        <b role="status" :class="trying ? 'dim' : hasPassed ? 'ok' : 'bad'" data-testid="try-status">
          {{ t(trying ? 'editor.trying' : hasPassed ? 'scriptTry.passed' : 'scriptTry.failed') }}
        </b>
      </template>
      <div :key="attempt.at" class="events" tabindex="0" data-testid="script-events">
        <template v-if="attempt.ask">
          <p>{{ t('try.ask', { host: attempt.ask.host }) }}</p>
          <AppButton small data-testid="try-allow" @click="attempt.ask.send">{{ t('try.send') }}</AppButton>
        </template>
        <p v-else-if="attempt.error" class="bad">{{ messageText(attempt.error.problems[0] ?? attempt.error) }}</p>
        <ScriptEvent v-for="(event, i) in tried?.events" :key="i" :event="event" />
        <p v-if="tried?.droppedEvents" class="warn">{{ t('scriptTry.dropped', { n: tried.droppedEvents }) }}</p>
      </div>
    </CardBox>
    <CardBox :title="t('log.title')">
      <template #right
        ><IconButton class="close" icon="close" :label="t('shell.close')" @click="$emit('close')"
      /></template>
      <LogPane :log="tried?.scriptLog" />
    </CardBox>
  </div>
</template>

<style scoped>
.attempt {
  display: grid;
  flex: none;
  grid-template: minmax(0, 1fr) / minmax(0, 3fr) minmax(0, 2fr);
  gap: var(--gap);
  height: 34vh;
  min-height: 200px;
}
.close {
  margin: -3px 0;
}
.events {
  margin: 4px 0 8px;
  padding: 0 14px;
  overflow: auto;
  outline-offset: -2px;
  line-height: 24px;
  overflow-wrap: anywhere;
}
</style>
