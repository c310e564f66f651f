/** The part of Papa Parse that writes CSV. */
declare const Papa: {
  unparse(
    rows: readonly (readonly unknown[])[],
    config: { readonly escapeFormulae: RegExp; readonly newline: string },
  ): string;
};

export default Papa;
