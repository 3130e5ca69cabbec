// Assembles the state machine of one log, a group's or a region's: its sessions, its features and their events.
//
// A node makes one for each copy of a log, and the log drives it. `feature-machine.ts` applies the entries. This file
// wraps that machine in the sessions, and for a stored world also in `crossing.ts`.
// A snapshot has the sessions, then the head of `snapshot-head.ts`, then the features of `running-features.ts`.
import { exactlyOnce, OUTSTANDING_MAX, WIDE_LIMITS } from '../protocols/sessions.ts';
import type { StateMachine } from '../protocols/state-machine.ts';
import { SERVICE_OUTSTANDING_MAX, SERVICE_SESSIONS } from '../wire/calls/command.ts';
import type { AuditLine } from '../wire/staff/audit-log.ts';
import { onlyThese } from './core/feature-versions.ts';
import type { Fault } from './core/entry-work.ts';
import { throwIfStock } from './core/faults.ts';
import type { Feature, Surroundings } from './core/feature.ts';
import { Crossing } from './crossing.ts';
import type { LogEngines } from './former-log.ts';
import type { VersionedMachine } from './versioned-machine.ts';
import { refusal } from './core/replies.ts';
import { withWideLimits } from './built-in/rule-marks.ts';
import { orderOfReply, withoutValue } from './core/long-answers.ts';
import type { HomeRegistry } from './homes/home-rules.ts';
import { FeatureMachine, type FeatureMachineOptions } from './feature-machine.ts';

export type { VersionedMachine } from './versioned-machine.ts';

/** The surroundings of a log that no other log can reach. Its events go nowhere. */
const ALONE: Surroundings = {
  number: 0,
  name: 'alone',
  otherRegions: [],
  homeOf: () => undefined,
};

/**
 * List each feature after those that it needs. `failed` hears of each exception of a feature, and again in a
 * replay. Without `failed`, a bug in BlueMarble is thrown to the caller.
 */
export function createGroupMachine(
  features: readonly Feature[],
  here: Surroundings = ALONE,
  failed: (fault: Fault) => void = throwIfStock,
): StateMachine {
  return createVersionedMachine(onlyThese(features), here, failed).machine;
}

/** Makes the machine of a log whose features may change. `auditLog` hears of each entry's moves, and again in a replay. */
export function createVersionedMachine(
  rules: LogRegistry,
  here: Surroundings,
  failed: (fault: Fault) => void = () => {},
  auditLog: (line: AuditLine) => void = () => {},
): VersionedMachine {
  const { engines, commonRevision, awaitsNodes } = rules;
  const create = (loading?: FeatureMachineOptions['loading']): VersionedMachine =>
    createOwnMachine({ rules, here, failed, auditLog, loading });
  if (engines === undefined) return create();
  return new Crossing({ engines, commonRevision, awaitsNodes, create, log: here.number, failed, auditLog }).versioned;
}

export interface LogRegistry extends HomeRegistry {
  /** It's absent in a world without a folder. This engine then decides all entries. */
  readonly engines?: LogEngines | undefined;
  /** See `CrossingOptions`. */
  readonly awaitsNodes?: () => void;
}

function createOwnMachine(options: Omit<FeatureMachineOptions, 'sessions'>): VersionedMachine {
  const { rules } = options;
  const inner: FeatureMachine = new FeatureMachine({ ...options, sessions: () => machine });
  const machine = exactlyOnce(inner, {
    head: (command) => inner.headOf(command),
    recall: (reply, entry) => inner.recall(reply, entry),
    refuse: (reason, entry) => refusal(reason, entry.index),
    outstandingMax: (session) => (session < SERVICE_SESSIONS ? OUTSTANDING_MAX : SERVICE_OUTSTANDING_MAX),
    limits: () => inner.settings.sessionLimits,
    hasShares: () => inner.settings.hasShares,
    longAnswers: { bytesMax: () => inner.settings.longAnswerBytesMax, withoutValue, orderOf: orderOfReply },
    widening() {
      const isWide = inner.settings.sessionLimits === WIDE_LIMITS;
      rules.crowded?.(!isWide && rules.mayChange?.() === false);
      return isWide ? undefined : inner.goal.changeTo(withWideLimits(inner.featureVersions));
    },
  });
  return {
    machine,
    featureVersions: () => inner.featureVersions,
    features: () => inner.features,
    revision: () => inner.settings.revision,
    parts: () => inner.parts,
    states: () => inner.states,
    former: () => undefined,
    *firstCommands() {
      for (let command = inner.settings.dueToggle; command !== undefined; command = inner.settings.dueToggle)
        yield command;
    },
    facts: () => inner.allFacts(),
    space: inner.space,
    moves: inner.moves,
    chores: () => inner.goal.chores(),
  };
}
