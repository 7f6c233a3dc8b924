<script setup lang="ts" generic="Value">
import { computed, ref } from 'vue'
import { useText } from '../locales/use-text.ts'
import type { EditedDocument } from '../stores/documents/document.ts'
import { UNDO_MS, useNotices } from '../stores/notices.ts'
import AppButton from './AppButton.vue'
import BannerLine from './BannerLine.vue'

/**
 * Asks what to do if a document was changed or deleted elsewhere, and says what its draft lacks.
 * `isUnreadable`: its file is there, but cannot be read.
 */
const { edited, name } = defineProps<{ edited: EditedDocument<Value>; name: string; isUnreadable?: boolean }>()
const [notices, { t }] = [useNotices(), useText()]
const isChoosing = ref(false)
const canCopy = computed(() => edited.isComplete && !isChoosing.value)

async function choose(keep: 'mine' | 'theirs'): Promise<void> {
  isChoosing.value = true
  try {
    const copies = (await edited.choose(keep)).join(', ')
    if (copies !== '') notices.show({ level: 'info', text: t('document.copied', { copies }) }, UNDO_MS)
  } catch (error) {
    notices.showError(error)
  }
  isChoosing.value = false
}
</script>

<template>
  <BannerLine
    v-if="edited.state === 'conflict'"
    icon="warn"
    tone="warn"
    class="choice"
    :lead="t('document.changed', { name })"
    :rest="t(edited.isComplete ? 'document.choose' : 'document.completeFirst')"
    data-testid="conflict"
  >
    <div class="answers">
      <AppButton
        v-if="edited.isComplete"
        small
        :disabled="!canCopy"
        data-testid="keep-theirs"
        @click="choose('theirs')"
      >
        {{ t('document.keepTheirs') }}
      </AppButton>
      <AppButton v-if="!edited.isComplete || edited.error" small data-testid="discard-mine" @click="edited.discard()">{{
        t('document.discard')
      }}</AppButton>
      <AppButton small :disabled="!canCopy" data-testid="keep-mine" @click="choose('mine')">
        {{ t('document.keepMine') }}
      </AppButton>
    </div>
  </BannerLine>
  <BannerLine
    v-else-if="edited.state === 'gone'"
    icon="warn"
    tone="warn"
    class="choice"
    :lead="t(isUnreadable ? 'document.unreadable' : 'document.gone', { name })"
    :rest="edited.isEdited ? t('document.notWritten') : undefined"
    data-testid="conflict"
  >
    <AppButton small :disabled="isChoosing" data-testid="keep-mine" @click="choose('mine')">
      {{ t(isUnreadable ? 'document.saveCopy' : 'document.bringBack') }}
    </AppButton>
  </BannerLine>
  <BannerLine
    v-if="edited.lacksSecrets"
    icon="warn"
    tone="warn"
    :lead="t('document.lacksSecrets')"
    :rest="t('document.enterAgain')"
    data-testid="lacks-secrets"
  />
  <BannerLine
    v-if="!edited.isKept && edited.state !== 'saving' && (edited.error || !edited.isComplete)"
    icon="warn"
    tone="warn"
    :lead="t('document.notKept')"
  />
</template>

<style scoped>
.choice {
  flex-wrap: wrap;
}
.choice :deep(p) {
  flex-basis: 260px;
}
.answers {
  display: flex;
  flex-wrap: wrap;
  gap: 8px;
  margin-left: auto;
}
</style>
