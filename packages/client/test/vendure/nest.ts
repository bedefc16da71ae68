// A NestJS server that uses the numbering service from docs/frameworks.md. ../cluster/vendure.ts inserts that page's
// sample call in place of the comment in `create`, and compiles this file.
import { Controller, Module, Post } from '@nestjs/common'
import { NestFactory } from '@nestjs/core'
import { TypeOrmModule } from '@nestjs/typeorm'
// biome-ignore lint/style/useImportType: NestJS injects by the class
import { DataSource, EntitySchema } from 'typeorm'
import { NumberingService } from './numbering.service'

const Invoice = new EntitySchema<{ number: string }>({
  name: 'invoice',
  columns: { number: { type: 'varchar', primary: true } },
})

@Controller()
class InvoiceController {
  readonly dataSource: DataSource
  readonly numbering: NumberingService

  constructor(dataSource: DataSource, numbering: NumberingService) {
    this.dataSource = dataSource
    this.numbering = numbering
  }

  @Post()
  async create(): Promise<void> {
    // The call of the recipe.
  }
}

@Module({
  imports: [
    TypeOrmModule.forRoot({ ...JSON.parse(process.env.DATABASE!), entities: [Invoice], synchronize: true }),
  ],
  providers: [NumberingService],
  controllers: [InvoiceController],
})
class AppModule {}

void NestFactory.create(AppModule).then(async (app) => {
  await app.enableShutdownHooks().listen(0, '127.0.0.1')
  process.send!(await app.getUrl())
})
