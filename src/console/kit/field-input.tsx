// Draws one field of a form, with its label, its hint and its fault.
import type { JSX } from 'preact';
import { useId } from 'preact/hooks';
import { type Choice, choicesOf, type Field, hintOf, isOptional, takesDate } from './field-values.ts';

/** More choices than this become a list that opens. */
const RADIOS_MAX = 4;

interface FieldProps {
  readonly field: Field;
  readonly text: string;
  readonly fault?: string | undefined;
  onText(text: string): void;
}

export function FieldInput({ field, text, fault, onText }: FieldProps): JSX.Element {
  const id = useId();
  const [hint, choices] = [hintOf(field), choicesOf(field)];
  const described = { 'aria-describedby': `${id}-hint ${id}-fault`, 'aria-invalid': fault !== undefined };
  const notes = (
    <>
      <small id={`${id}-hint`} hidden={hint === ''}>
        {hint}
      </small>
      <p id={`${id}-fault`} class="bad" hidden={fault === undefined}>
        {fault}
      </p>
    </>
  );
  if (choices !== undefined && choices.length <= RADIOS_MAX)
    return (
      <fieldset role="radiogroup" {...described}>
        <legend>{field.label}</legend>
        {choices.map(([choice, label]) => (
          <label key={choice} class="choice">
            <input type="radio" name={id} checked={choice === text} onChange={() => onText(choice)} /> {label}
          </label>
        ))}
        <div>{notes}</div>
      </fieldset>
    );
  const shared = {
    id,
    value: text,
    ...described,
    onInput: (event: { currentTarget: { value: string } }) => onText(event.currentTarget.value),
  };
  const type = field.type ?? (takesDate(field.name, field.form) ? 'datetime-local' : 'text');
  return (
    <div class="field">
      <label for={id}>
        {field.label} {isOptional(field) && <small>(optional)</small>}
      </label>
      {choices === undefined ? (
        <input {...shared} type={type as 'text'} autocomplete="off" />
      ) : (
        <select {...shared}>{optionsOf(choices)}</select>
      )}
      {field.shortcuts !== undefined && <Shortcuts shortcuts={field.shortcuts} text={text} onText={onText} />}
      {notes}
    </div>
  );
}

/** A list starts empty, so that nobody sends its first choice by mistake. */
function optionsOf(choices: readonly Choice[]): readonly JSX.Element[] {
  const all: readonly Choice[] = choices.some(([choice]) => choice === '') ? choices : [['', 'Choose …'], ...choices];
  return all.map(([choice, label]) => (
    <option key={choice} value={choice}>
      {label}
    </option>
  ));
}

function Shortcuts({
  shortcuts,
  text,
  onText,
}: Pick<FieldProps, 'text' | 'onText'> & { readonly shortcuts: readonly Choice[] }): JSX.Element {
  return (
    <div class="row">
      {shortcuts.map(([choice, label]) => (
        <button key={choice} type="button" class="small" aria-pressed={choice === text} onClick={() => onText(choice)}>
          {label}
        </button>
      ))}
    </div>
  );
}
