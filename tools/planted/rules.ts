// Faults planted in how a log takes other rules: where it does, what becomes of its states, who may ask what.
//
// `all.ts` lists them.
import type { PlantedFault } from './fault.ts';

export const inRules: readonly PlantedFault[] = [
  {
    name: 'migrated-twice',
    what: 'a state that was migrated is migrated once more',
    changes: [
      {
        file: 'world/changes/next-features.ts',
        from: `    const next = migrated(loadWhole(former.feature, former.bytes, former.needed));`,
        to: `    const next = migrated(migrated(loadWhole(former.feature, former.bytes, former.needed)));`,
      },
    ],
  },
  {
    name: 'rules-one-entry-late',
    what: 'some copies take new rules one entry behind the one that brings them',
    changes: [
      {
        file: 'world/rules-change.ts',
        from: `export class RulesChange {`,
        to: `let copies = 0;
export class RulesChange {`,
      },
      {
        file: 'world/feature-machine.ts',
        from: `    this.#work.effects.begin();
`,
        to: `    this.#work.effects.begin();
    this.#change.late?.();
    this.#change.late = undefined;
`,
      },
      {
        file: 'world/rules-change.ts',
        from: `  readonly #o: RulesChangeOptions;
`,
        to: `  readonly #o: RulesChangeOptions;
  readonly #isLate = copies++ % 4 === 0;
  late: (() => void) | undefined;
`,
      },
      {
        file: 'world/rules-change.ts',
        from: `    if (areSameVersions(to, before.featureVersions)`,
        to: `    if (this.#isLate && this.late === undefined) {
      this.late = () => void this.apply(command, order, atMs);
      return valueReply(changeRules.value, done({ isChanged: true }), order);
    }
    if (areSameVersions(to, before.featureVersions)`,
      },
    ],
  },
  {
    name: 'newest-rules-for-all-entries',
    what: 'what stands before a change is replayed by the rules of today',
    changes: [
      {
        file: 'services/topology/log-rules.ts',
        from: `  return isToday ? today : studio?.former(featureVersion);`,
        to: `  return today ?? studio?.former(featureVersion);`,
      },
    ],
  },
  {
    name: 'renamed-begins-anew',
    what: 'a feature that was renamed does not find its state',
    changes: [
      {
        file: 'world/changes/next-features.ts',
        from: `    const former = o.former ?? this.#disabledAs(feature);`,
        to: `    const former = o.former?.featureVersion.name === feature.name ? o.former : this.#disabledAs(feature);`,
      },
    ],
  },
  {
    name: 'sleeping-state-dropped',
    what: 'the state of a feature that was taken out is in no checkpoint',
    changes: [
      {
        file: 'world/core/running-features.ts',
        from: `    const parts = [new ByteWriter().varint(this.#disabled.length).finish()];
    for (const each of this.#disabled) {`,
        to: `    const parts = [new ByteWriter().varint(0).finish()];
    for (const each of this.#disabled.slice(0, 0)) {`,
      },
    ],
  },
  {
    name: 'trial-spoils-state',
    what: 'a migration is handed the living state, so that one that fails has changed it',
    changes: [
      {
        file: 'world/changes/next-features.ts',
        from: `      bytes,
      featureVersion: former.featureVersion,`,
        to: `      bytes,
      living: 'state' in former ? former.state : undefined,
      featureVersion: former.featureVersion,`,
      },
      {
        file: 'world/changes/next-features.ts',
        from: `    const next = migrated(loadWhole(former.feature, former.bytes, former.needed));`,
        to: `    const next = migrated(former.living ?? loadWhole(former.feature, former.bytes, former.needed));`,
      },
    ],
  },
  {
    name: 'restored-under-wanted-rules',
    what: 'a state that was saved by former rules is restored by those that the world wants',
    changes: [
      {
        file: 'world/core/running-features.ts',
        from: `      const { featureVersion, since } = isFounded ? readFoundedHead(reader, rules) : readChangedHead(reader);`,
        to: `      const { featureVersion: saved, since } = isFounded ? readFoundedHead(reader, rules) : readChangedHead(reader);
      const featureVersion = rules.wanted?.find(({ name }) => name === saved.name) ?? saved;`,
      },
    ],
  },
  {
    name: 'new-calls-not-held-back',
    what: 'what was made for rules that are not in force yet is decided by the former ones',
    changes: [
      {
        file: 'runtime/rules-barrier.ts',
        from: `    return this.#machine.mustWait?.(request, kind) === true;`,
        to: `    return this.#machine.mustWait?.(request, kind) === undefined;`,
      },
    ],
  },
  {
    name: 'repeat-answered-by-former-rules',
    what: 'a repeat gets the answer that was remembered, though other rules described its value',
    changes: [
      {
        file: 'world/feature-machine.ts',
        from: `    if (since === 0) return given;`,
        to: `    if (since >= 0) return given;`,
      },
    ],
  },
];
