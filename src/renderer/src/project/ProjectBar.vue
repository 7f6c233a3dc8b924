<script setup lang="ts">
import { computed } from 'vue'
import AppButton from '../components/AppButton.vue'
import BannerLine from '../components/BannerLine.vue'
import { useCommandItem } from '../composables/use-commands.ts'
import { useText } from '../locales/use-text.ts'
import { useHandOver } from '../stores/hand-over.ts'
import { useTasks } from '../stores/tasks.ts'
import BrokenFiles from './BrokenFiles.vue'
import MoveQuestion from './MoveQuestion.vue'
import { useProjectActions } from './use-project.ts'

/** The open folder above the list of tasks. */
const [tasks, actions, { t }] = [useTasks(), useProjectActions(), useText()]
const [handOver, command] = [useHandOver(), useCommandItem()]
const stored = computed(() => tasks.resting.map(({ task }) => task).filter(({ file }) => file === undefined))
/** One question at a time. */
const move = computed(() => tasks.project.moves?.[0])
</script>

<template>
  <template v-if="tasks.project.folder !== null">
    <BannerLine
      v-if="tasks.project.isMissing"
      icon="warn"
      tone="warn"
      :lead="t('folder.missing', { path: tasks.project.folder })"
      :rest="t(tasks.project.canChoose ? 'folder.openAgain' : 'folder.restart')"
      data-testid="missing-folder"
    >
      <template v-if="tasks.project.canChoose">
        <AppButton small @click="actions.open">{{ command('open-folder').label }}</AppButton>
        <AppButton small @click="actions.close">{{ t('folder.close') }}</AppButton>
      </template>
    </BannerLine>
    <BannerLine
      v-else
      icon="tasks"
      tone="plain"
      :lead="t('folder.title')"
      :rest="tasks.project.folder"
      data-testid="project"
    >
      <template v-if="stored.length > 0">
        <span>{{ t('folder.stored', { n: stored.length }) }}</span>
        <AppButton small data-testid="move-to-project" @click="actions.move(stored)">{{
          t('folder.moveAll')
        }}</AppButton>
      </template>
      <AppButton v-if="tasks.project.canChoose" small data-testid="close-folder" @click="actions.close">
        {{ t('folder.close') }}
      </AppButton>
    </BannerLine>
    <BannerLine
      v-if="move"
      icon="tasks"
      tone="pending"
      :lead="
        move.to === tasks.project.folder
          ? t('folder.wasMoved', { from: move.from })
          : t('folder.fileWasMoved', { ...move })
      "
      :rest="t('folder.linkHint')"
      data-testid="possible-move"
    >
      <AppButton small @click="actions.link(move, true)">{{ t('folder.link') }}</AppButton>
      <AppButton small @click="actions.link(move, false)">{{ t('folder.keepApart') }}</AppButton>
    </BannerLine>
    <MoveQuestion v-if="handOver.asked" v-bind="handOver.asked" @close="handOver.asked = null" />
    <BrokenFiles :files="tasks.project.broken" />
  </template>
</template>
