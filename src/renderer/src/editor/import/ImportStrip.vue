<script setup lang="ts">
import { computed, ref } from 'vue'
import { linkOfImport } from '../../../../shared/contract/import-pages.ts'
import { propertiesOfImport, withPropertyLines } from '../../composables/import-properties.ts'
import IconButton from '../../components/IconButton.vue'
import ManualLink from '../../components/ManualLink.vue'
import { hasChoice, lacksParts, lacksServer } from '../../composables/use-paste.ts'
import { useText } from '../../locales/use-text.ts'
import { useOpening } from '../../stores/opening.ts'
import { namesOfEnvironments } from '../../stores/postman-files.ts'
import { useRecording } from '../../stores/recording.ts'
import type { Pasted } from '../../stores/tasks.ts'
import ChainsTrial from './ChainsTrial.vue'
import ImportChoice from './ImportChoice.vue'
import MissingParts from './MissingParts.vue'
import { useImportAgain } from './use-import-again.ts'
import type { Imports } from './use-import.ts'

/** Lists what was imported, what was left out, and why. */
const props = defineProps<{
  imported: Pasted
  canUndo: boolean
  notes: Imports['notes']
  keptThresholds: string[]
  lostSettings: string[]
}>()
const emit = defineEmits<{ close: []; undo: []; replace: [imported: Pasted]; findValues: [recording: File] }>()
const recording = useRecording()
const { t, sentenceText, language } = useText()
const format = computed(() => {
  const { format: known, whole } = props.imported
  return sentenceText({ key: `imports.format.${known ?? (whole === true ? 'task' : 'curl')}`, params: {} })
})
const SETTING = /\.(?:insecure|proxy|follow|http\d|timeout|resolve|connect-to)$/
const taken = computed(() =>
  props.imported.taken
    .filter(({ key }) => props.lostSettings.length === 0 || !SETTING.test(key))
    .map(sentenceText)
    .join(language.value === 'en' ? ', ' : '、'),
)
const differs = computed(() => props.notes.differs || props.lostSettings.length > 0)
const hasNotes = computed(() => props.notes.shown.length > 0)
const environments = computed(() => namesOfEnvironments(props.imported))
const [choosing, trying] = [ref(false), ref(false)]

const opening = useOpening()
const { importAgain, problem } = useImportAgain((imported) => emit('replace', imported))
const propertyLines = computed(() =>
  withPropertyLines(props.imported.properties ?? '', propertiesOfImport(props.imported)),
)
function askProperties(): void {
  const apply = async (properties: string): Promise<string> => {
    await importAgain(props.imported, { ...props.imported.choice, properties })
    return problem.value
  }
  opening.properties = [{ text: propertyLines.value, apply, ...(!props.canUndo && { reason: t('import.replaces') }) }]
}
</script>

<template>
  <div class="strip" :class="{ 'with-notes': differs }" role="status" data-testid="import-strip">
    <i aria-hidden="true">{{ differs ? '▲' : '✓' }}</i>
    <div class="content">
      <div class="text">
        <p>
          {{ taken === format ? t('editor.filledWhole') : t('editor.filled', { what: taken, from: format }) }}
          {{ hasNotes ? t('editor.skipped') : '' }}
        </p>
        <ul v-if="hasNotes">
          <li v-for="({ what, sentence }, i) in notes.shown" :key="i"><b>{{ what }}</b> – {{ sentence }}</li>
          <li v-if="notes.hidden > 0">
            <button type="button" class="link" @click="notes.unfold">
              {{ t('editor.moreSkipped', { n: notes.hidden }) }}
            </button>
          </li>
        </ul>
      </div>
      <MissingParts
        v-if="imported.text !== undefined && lacksParts(imported)"
        :imported="imported"
        :is-edited="!canUndo"
        @replace="$emit('replace', $event)"
      />
      <p v-if="environments.length > 0">{{ t('import.withEnvironment', { names: environments.join(', ') }) }}</p>
      <p v-if="lostSettings.length > 0">{{ t('import.lostSettings', { names: lostSettings.join(', ') }) }}</p>
      <p v-if="keptThresholds.length > 0">
        {{ t('import.keptThresholds', { thresholds: keptThresholds.join(', ') }) }}
      </p>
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
    <button
      v-if="imported.text !== undefined && propertyLines !== ''"
      type="button"
      class="link"
      data-testid="open-properties"
      @click="askProperties"
    >
      {{ t('properties.open') }}
    </button>
    <template v-if="imported.text !== undefined && imported.format === 'openapi' && !lacksServer(imported)">
      <button type="button" class="link" data-testid="try-chains" @click="trying = true">{{ t('chains.open') }}</button>
      <ChainsTrial
        v-model:open="trying"
        :imported="imported"
        :is-edited="!canUndo"
        @replace="$emit('replace', $event)"
      />
    </template>
    <template v-if="imported.text !== undefined && (imported.folder || imported.choice?.select || hasChoice(imported))">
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
    <ManualLink v-if="imported.format" :to="linkOfImport(imported.format)">{{ t('import.differences') }}</ManualLink>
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
.with-notes {
  background: var(--warn-bg);
}
.content {
  flex: 1;
  min-width: 0;
  padding: 4px 0;
}
.text {
  max-height: 160px;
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
.with-notes i {
  color: var(--warn);
}
b {
  font-weight: 600;
}
</style>
