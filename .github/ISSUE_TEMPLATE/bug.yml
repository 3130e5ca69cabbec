name: Bug report
description: Something doesn't work as the manual says.
body:
  - type: markdown
    attributes:
      value: |
        Don't report a security fault here. `SECURITY.md` says how to report it in private.
        Never attach a key, a backup or a world's folder. They contain players' data, and may contain `world.key`.
  - type: textarea
    id: problem
    attributes:
      label: What happened?
      description: Say what you did and what you expected, and paste the exact message.
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Versions
      description: Give BlueMarble's version or commit, your Node.js version and your operating system.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we repeat it?
      description: For `fault sim`, `fault chaos` or `simulate`, give the seed, the command and your world file.
  - type: textarea
    id: logs
    attributes:
      label: Status and logs
      description: If a world ran, paste the output of `npx bluemarble status`, and the end of the node's `log.jsonl` and `NAME.stderr`.
      render: text
