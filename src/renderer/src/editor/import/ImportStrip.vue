<script setup lang="ts">
import { computed, ref, watch } from 'vue'
import { notesByReason } from '../../../../shared/imports/notes-by-reason.ts'
import IconButton from '../../components/IconButton.vue'
import { useText } from '../../locales/use-text.ts'
import { useRecording } from '../../stores/recording.ts'
import type { Pasted } from '../../stores/tasks.ts'
import ImportChoice from './ImportChoice.vue'

/** Lists what was imported, what was left out, and why. */
const props = defineProps<{ imported: Pasted; canUndo: boolean }>()
defineEmits<{ close: []; undo: []; replace: [imported: Pasted]; findValues: [recording: File] }>()
const recording = useRecording()
const { t, sentenceText, language } = useText()
const FEW = 4
const format = computed(() => {
  const { format: known, whole } = props.imported
  return sentenceText({ key: `imports.format.${known ?? (whole === true ? 'task' : 'curl')}`, params: {} })
})
const taken = computed(() => props.imported.taken.map(sentenceText).join(language.value === 'en' ? ', ' : '、'))
const skipped = computed(() => notesByReason(props.imported.skipped, language.value))
const showAll = ref(false)
const shown = computed(() => (showAll.value ? skipped.value : skipped.value.slice(0, FEW)))
const hidden = computed(() => skipped.value.length - shown.value.length)
const choosing = ref(false)
watch(
  () => props.imported,
  () => (showAll.value = false),
)
</script>

<template>
  <div class="strip" role="status" data-testid="import-strip">
    <i aria-hidden="true">✓</i>
    <div class="text">
      <p>
        {{ taken === format ? t('editor.filledWhole') : t('editor.filled', { what: taken, from: format }) }}
        {{ skipped.length > 0 ? t('editor.skipped') : '' }}
      </p>
      <ul v-if="skipped.length > 0">
        <li v-for="({ what, sentence }, i) in shown" :key="i"><b>{{ what }}</b> – {{ sentence }}</li>
        <li v-if="hidden > 0">
          <button type="button" class="link" @click="showAll = true">
            {{ t('editor.moreSkipped', { n: hidden }) }}
          </button>
        </li>
      </ul>
    </div>
    <button
      v-if="imported.recording"
      type="button"
      class="link"
      :disabled="recording.reading"
      :title="t('import.findValuesHint')"
      data-testid="find-values"
      @click="$emit('findValues', imported.recording)"
    >
      {{ t(recording.reading ? 'record.reading' : 'import.findValues') }}
    </button>
    <template v-if="imported.text !== undefined">
      <button type="button" class="link" data-testid="choose-requests" @click="choosing = true">
        {{ t('import.choose') }}
      </button>
      <ImportChoice
        v-model:open="choosing"
        :imported="imported"
        :format="format"
        :is-edited="!canUndo"
        @choose="$emit('replace', $event)"
      />
    </template>
    <button v-if="canUndo" type="button" class="link" @click="$emit('undo')">{{ t('shell.undo') }}</button>
    <IconButton icon="close" :label="t('shell.dismiss')" @click="$emit('close')" />
  </div>
</template>

<style scoped>
.strip {
  display: flex;
  align-items: center;
  gap: 10px;
  flex: none;
  min-height: 34px;
  margin-bottom: 12px;
  padding: 3px 4px 3px 12px;
  border-radius: var(--radius-banner);
  background: var(--ok-bg);
}
.text {
  flex: 1;
  max-height: 160px;
  padding: 4px 0;
  overflow: auto;
}
ul {
  margin: 2px 0 0;
  padding-left: 18px;
  list-style: disc;
}
i {
  font-style: normal;
  font-weight: 700;
  color: var(--ok);
}
b {
  font-weight: 600;
}
</style>
