// The form for every change: typed fields, a preview in sentences, a reason, and then the call.
//
// The idempotency key is made when the form opens, and is kept through a reload. While the outcome is unknown, the form
// can only repeat the same call. So neither a double click nor a lost answer acts twice.
import type { ComponentChildren, JSX, TargetedEvent } from 'preact';
import { useEffect, useId, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Typed } from '../../forms/fields.ts';
import type { StaffAnswer } from '../../wire/staff/outside-call.ts';
import { WHY_MAX } from '../../wire/staff/staff-calls.ts';
import { type Action, idFor, type Plan, type Planning, planOf } from './action.ts';
import { attempt, attempts, draftName, notice } from './attempts.ts';
import { useCell } from './cell.ts';
import { FieldInput } from './field-input.tsx';
import type { Field } from './field-values.ts';
import { keep, readKept } from './kept.ts';
import { Note } from './parts.tsx';
import { type Call, me } from './server.ts';
import { refusalText } from './trouble.ts';
import { openForms, Unsettled } from './unsettled.tsx';

interface Draft {
  readonly id: string;
  readonly typed: Typed;
  readonly why?: string;
}

interface FormProps extends Action {
  /** Runs on "Cancel", and after the call. Without it, the form stays and begins again. */
  onClose?(): void;
}

interface ButtonProps extends Action {
  /** The dialog's title, such as `Mute Bao Lin`. */
  readonly title: string;
  /** The button's text. The default is the verb. */
  readonly label?: string;
  /** `small` is for a table's row. Screen readers then get the title as the button's name. */
  readonly look?: 'small' | 'primary';
  /** Stands above the fields. */
  readonly children?: ComponentChildren;
}

/** A button that opens the form in a dialog. The dialog is open again after a reload. */
export function ActionButton(props: ButtonProps): JSX.Element {
  return <OwnButton key={props.name} {...props} />;
}

/** The form by itself, for a page that is about one action. */
export function ActionForm(props: FormProps): JSX.Element {
  const [turn, setTurn] = useState(0);
  const onClose = props.onClose ?? (() => setTurn(turn + 1));
  return (
    <OpenForm key={`${props.name} ${turn}`} action={props} onClose={onClose} mayCancel={props.onClose !== undefined} />
  );
}

function OwnButton({ title, label, look, children, ...action }: ButtonProps): JSX.Element {
  const [isOpen, setOpen] = useState(() => readKept(draftName(action.name)) !== undefined);
  const [dialog, id] = [useRef<HTMLDialogElement>(null), useId()];
  useLayoutEffect(() => dialog.current?.showModal(), [isOpen]);
  const closed = (): void => {
    keep(draftName(action.name), undefined);
    setOpen(false);
  };
  return (
    <>
      <button
        type="button"
        class={`${look ?? ''} ${action.isDanger ? 'danger' : ''}`}
        aria-haspopup="dialog"
        aria-label={look === 'small' ? nameWith(label ?? action.verb, title) : undefined}
        onClick={() => (notice.set(undefined), setOpen(true))}
      >
        {label ?? action.verb}
      </button>
      {isOpen && (
        <dialog ref={dialog} aria-labelledby={id} onClose={closed}>
          <div class="stack">
            <h2 id={id}>{title}</h2>
            {children}
            <OpenForm action={action} onClose={() => dialog.current?.close()} mayCancel />
          </div>
        </dialog>
      )}
    </>
  );
}

interface OpenProps {
  readonly action: Action;
  readonly mayCancel: boolean;
  onClose(): void;
}

function OpenForm({ action, mayCancel, onClose }: OpenProps): JSX.Element {
  const { name, fields = [] } = action;
  const [draft, setDraft] = useDraft(name);
  const { planning, setPlanning, look, form } = usePlanning(action);
  const open = useCell(attempts).find((each) => each.form === name);
  const { isSending, sendOnce } = useSending();
  const plan = planning?.kind === 'planned' ? planning.plan : undefined;
  const faults = planning?.kind === 'faults' ? planning.faults : {};
  const settled = (answer: StaffAnswer | undefined, call: Call): void => {
    if (answer?.kind !== 'rejected') onClose();
    if (answer?.kind === 'done') action.onDone?.(answer.value, call);
    if (answer?.kind !== 'rejected') return;
    // A refusal is final for its key.
    setDraft({ ...draft, id: newKey() });
    setPlanning({ kind: 'refused', sentence: refusalText(answer) });
  };
  const submit = async (event: TargetedEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    if (plan === undefined) return look(draft.typed);
    await sendOnce(async () => {
      const id = await idFor(action, draft.id);
      if (typeof id !== 'string') return setPlanning({ kind: 'refused', sentence: id.message });
      // Somebody who closes the form during the check has changed their mind.
      if (form.current === null) return;
      const why = marked(draft.why ?? plan.why, action.whyMark);
      const answer = await attempt({ form: name, id, call: plan.call, deed: plan.deed, why });
      if (answer !== undefined) settled(answer, plan.call);
    });
  };
  const type = (field: string, text: string): void => {
    setDraft({ ...draft, typed: { ...draft.typed, [field]: text } });
    setPlanning({ kind: 'faults', faults: withoutFault(faults, field) });
  };
  if (open !== undefined && !isSending)
    return <Unsettled about={open} onSettled={(answer) => settled(answer, open.call)} />;
  return (
    <form ref={form} class="stack" onSubmit={(event) => void submit(event)}>
      <Fields fields={fields} typed={draft.typed} faults={faults} isLocked={isSending} onText={type} />
      {planning?.kind === 'refused' && <Note tone="bad">{planning.sentence}</Note>}
      {plan !== undefined && (
        <Proposal
          plan={plan}
          why={action.hasNoReason ? undefined : (draft.why ?? plan.why)}
          onWhy={(why) => setDraft({ ...draft, why })}
        />
      )}
      <Buttons action={action} plan={plan} isSending={isSending} onCancel={mayCancel ? onClose : undefined} />
    </form>
  );
}

interface FieldsProps {
  readonly fields: readonly Field[];
  readonly typed: Typed;
  readonly faults: Typed;
  readonly isLocked: boolean;
  onText(field: string, text: string): void;
}

function Fields({ fields, typed, faults, isLocked, onText }: FieldsProps): JSX.Element {
  return (
    <fieldset class="stack" disabled={isLocked} hidden={fields.length === 0}>
      {fields.map((field) => (
        <FieldInput
          key={field.name}
          field={field}
          text={typed[field.name] ?? field.initial ?? ''}
          fault={faults[field.name]}
          onText={(text) => onText(field.name, text)}
        />
      ))}
    </fieldset>
  );
}

/** Ignores the button while the form's first try is on its way. */
function useSending(): { readonly isSending: boolean; sendOnce(send: () => Promise<void>): Promise<void> } {
  const [isSending, setSending] = useState(false);
  // The state changes only at the next drawing, and a second press may come before that.
  const isBusy = useRef(false);
  const sendOnce = async (send: () => Promise<void>): Promise<void> => {
    if (isBusy.current) return;
    setSending((isBusy.current = true));
    await send().finally(() => setSending((isBusy.current = false)));
  };
  return { isSending, sendOnce };
}

function useDraft(name: string): readonly [Draft, (draft: Draft) => void] {
  const [draft, setDraft] = useState(() => readKept<Draft>(draftName(name)) ?? { id: newKey(), typed: {} });
  useLayoutEffect(() => keep(draftName(name), draft), [draft]);
  useLayoutEffect(() => {
    openForms.set([...openForms.value, name]);
    return () => {
      openForms.set(openForms.value.filter((each) => each !== name));
      // A reload unmounts nothing, so only a form that the person has left is forgotten.
      keep(draftName(name), undefined);
    };
  }, []);
  return [draft, setDraft];
}

/** Holds the preview. One that arrives after further typing is dropped, because it's about other values. */
function usePlanning(action: Action) {
  const [planning, show] = useState<Planning | undefined>(undefined);
  const [form, latest] = [useRef<HTMLFormElement>(null), useRef(0)];
  const setPlanning = (now: Planning | undefined): void => {
    latest.current += 1;
    show(now);
  };
  const [looks, setLooks] = useState(0);
  const look = async (typed: Typed): Promise<void> => {
    const turn = (latest.current += 1);
    const found = await planOf(action, typed);
    if (turn !== latest.current) return;
    show(found);
    setLooks(turn);
  };
  useEffect(() => void ((action.fields ?? []).length === 0 && look({})), []);
  useLayoutEffect(() => {
    const next = 'input[aria-invalid=true], select[aria-invalid=true], [aria-invalid=true] input, [data-after-preview]';
    form.current?.querySelector<HTMLElement>(next)?.focus();
  }, [looks]);
  return { planning, setPlanning, look, form };
}

interface ProposalProps {
  readonly plan: Plan;
  /** It's absent if the call takes no reason. */
  readonly why: string | undefined;
  onWhy(why: string): void;
}

function Proposal({ plan: { deed, details, second }, why, onWhy }: ProposalProps): JSX.Element {
  const id = useId();
  return (
    <>
      <div class="note preview" id={`${id}-preview`} tabIndex={-1} data-after-preview={why === undefined || undefined}>
        <p class="question">{deed}?</p>
        {details.map((sentence) => (
          <p>{sentence}</p>
        ))}
        {second !== undefined && <p>{second}</p>}
      </div>
      {why !== undefined && (
        <div class="field">
          <label for={id}>Reason for the staff log</label>
          <input
            id={id}
            value={why}
            onInput={(event) => onWhy(event.currentTarget.value)}
            required
            pattern=".*\S.*"
            maxLength={WHY_MAX}
            autocomplete="off"
            aria-describedby={`${id}-preview`}
            data-after-preview
          />
          <small>Recorded as {me().name}. Write the ticket's number, and nobody's name.</small>
        </div>
      )}
    </>
  );
}

interface ButtonsProps {
  readonly action: Action;
  readonly plan: Plan | undefined;
  readonly isSending: boolean;
  readonly onCancel: (() => void) | undefined;
}

function Buttons({ action: { verb, isDanger }, plan, isSending, onCancel }: ButtonsProps): JSX.Element {
  // The second half of a double click on "Preview" must not act.
  const onClick = (event: MouseEvent): void => void (event.detail > 1 && event.preventDefault());
  return (
    <div class="row">
      <button
        type="submit"
        class={`primary ${plan && isDanger ? 'danger' : ''}`}
        aria-disabled={isSending}
        onClick={onClick}
      >
        {isSending
          ? 'Sending …'
          : plan === undefined
            ? 'Preview'
            : plan.second === undefined
              ? verb
              : 'Ask a second person'}
      </button>
      {onCancel !== undefined && !isSending && (
        <button type="button" onClick={onCancel}>
          Cancel
        </button>
      )}
    </div>
  );
}

/** People who steer by voice say the text that they see, so a button's name must have it. */
function nameWith(text: string, title: string): string {
  return title.includes(text) ? title : `${text} ${title}`;
}

function marked(why: string, mark: string = ''): string {
  return `${why.slice(0, WHY_MAX - mark.length - 1).toWellFormed()} ${mark}`.trim();
}

function withoutFault(faults: Typed, field: string): Typed {
  return Object.fromEntries(Object.entries(faults).filter(([name]) => name !== field));
}

function newKey(): string {
  return crypto.randomUUID();
}
