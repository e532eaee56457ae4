import { Module } from '@nestjs/common';
import { apiControllers } from '../../transport/api-controller.js';
import { TokensService } from './tokens.service.js';
import { TOKENS } from './tokens.table.js';

@Module({ controllers: apiControllers(TOKENS, TokensService), providers: [TokensService] })
export class TokensModule {}
