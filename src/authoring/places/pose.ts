// The part that describes players' poses, such as their aim or animation.
//
// A pose travels from client to client, and no rule sees it. The feature only lends it a form, which gateways check.
import { InvalidInputError } from '../../base/errors.ts';
import { type Columns, schemaOf, type ValueOf } from '../../wire/columns.ts';
import { type Form, formOf, type Schema } from '../../wire/schema.ts';
import { POSE_LENGTH_MAX } from '../../wire/space/poses.ts';
import type { PartKind } from '../core/part-kind.ts';
import type { SomeParts } from '../core/some-part.ts';
import { mustBeColumns } from '../core/table.ts';
import { longest } from './shown-parts.ts';

declare const POSED: unique symbol;

/** The form of a player's pose. */
export interface Pose<Value = unknown> {
  readonly kind: 'pose';
  /** The fields of the pose. */
  readonly columns: Columns;
  readonly [POSED]?: Value;
}

/** The value of the pose among a feature's parts. It's `never` if there is none. */
export type PoseIn<P> = { [Name in keyof P]: P[Name] extends Pose<infer Value> ? Value : never }[keyof P];

/**
 * Defines what players show each other without a command, such as their aim or animation. Clients set it with
 * `position.setPose`, and figures have it as `pose`. No log stores it, and no rule sees it. A world has one pose.
 */
export function pose<C extends Columns>(columns: C): Pose<{ readonly [Name in keyof C]: ValueOf<C[Name]> }> {
  return { kind: 'pose', columns: mustBeColumns(columns) };
}

export const poseKind: PartKind<Pose> = {
  name: 'pose',
  check({ columns }, name, guarantee) {
    const form = formOf(schemaOf(columns));
    if (guarantee !== 'regional')
      throw new InvalidInputError(`"${name}" is a pose, and players stand in regions: make the feature regional`);
    if (hasText(form))
      throw new InvalidInputError(
        `the pose "${name}" has free text, which no mute would stop: use t.word, or send it with a command and tellNear`,
      );
    if (longest(form) > POSE_LENGTH_MAX)
      throw new InvalidInputError(
        `a pose has at most ${POSE_LENGTH_MAX} characters as JSON, and "${name}" can have ${longest(form)}: use fewer fields`,
      );
  },
  extendPlan(_feature, plan, features) {
    if (posesIn(plan.parts).length === 0) return plan;
    if (Object.values(features).flatMap(({ parts }) => posesIn(parts)).length > 1)
      throw new InvalidInputError('a world has one pose: put all fields into one pose({ … })');
    return plan;
  },
  staysInLog: true,
};

/** Returns the schema of the pose among a feature's parts, if there is one. */
export function poseSchemaOf(parts: SomeParts): Schema<unknown> | undefined {
  const [found] = posesIn(parts);
  return found && schemaOf(found.columns);
}

function posesIn(parts: SomeParts): readonly Pose[] {
  return Object.values(parts).filter((part): part is Pose => part.kind === 'pose');
}

function hasText(form: Form): boolean {
  if (form.kind === 'object') return Object.values(form.fields).some(hasText);
  return form.kind === 'list' || form.kind === 'optional' ? hasText(form.of) : form.kind === 'text';
}
