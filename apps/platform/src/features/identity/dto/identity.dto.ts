import { FlagField, TextField } from '@corral/api/internal';

const PEM = { min: 1, max: 32_768 };

export class SigningRequestDto {
  @TextField({ description: 'A PKCS #10 request in PEM. Only its public key is used', ...PEM })
  readonly csr!: string;
}

export class RotateDto {
  @TextField({
    description:
      "An intermediate's certificate in PEM, followed by its issuers up to the root. Default: a built-in root",
    optional: true,
    ...PEM,
  })
  readonly certificate?: string;

  @TextField({ description: "The intermediate's private key in PEM. It is stored encrypted", optional: true, ...PEM })
  readonly key?: string;

  @FlagField({ description: 'Confirms that a built-in root is to replace an imported CA', optional: true })
  readonly builtIn?: boolean;

  @FlagField({
    description: 'Replace all authorities at once. New connections fail until both sides have renewed',
    optional: true,
  })
  readonly force?: boolean;
}
